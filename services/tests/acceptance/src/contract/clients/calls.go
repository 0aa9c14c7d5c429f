// Uses the generated Go client. calls.py and calls.ts make the same calls.
package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"reflect"

	api "github.com/GIT_USER_ID/GIT_REPO_ID"
)

const (
	prefix = "generated/{go}/"
	key    = prefix + "a b/50%/ü"
)

func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

func served[T any](result T, _ *http.Response, err error) T { return must(result, err) }

func status[T any](_ T, response *http.Response, _ error) int { return response.StatusCode }

func equal[T any](got, want T) {
	if !reflect.DeepEqual(got, want) {
		panic(fmt.Sprintf("got %v, want %v", got, want))
	}
}

// The generated client takes and returns binary values as files.
func file(content []byte) *os.File {
	temporary := must(os.CreateTemp("", "value"))
	defer os.Remove(temporary.Name())
	must(temporary.WriteAt(content, 0))
	return temporary
}

func content(temporary *os.File) []byte {
	defer os.Remove(temporary.Name())
	return must(os.ReadFile(temporary.Name()))
}

func main() {
	value := make([]byte, 256)
	for i := range value {
		value[i] = byte(i)
	}
	encoded := base64.StdEncoding.EncodeToString(value)
	configuration := api.NewConfiguration()
	configuration.Servers = api.ServerConfigurations{{URL: os.Getenv("ASHLAR_ENDPOINT")}}
	client := api.NewAPIClient(configuration)
	ctx := context.WithValue(context.Background(), api.ContextAccessToken, os.Getenv("ASHLAR_TOKEN"))
	keys := client.KeysAPI

	first := served(keys.Put(ctx, key).Body(file(value)).Execute())
	equal(first.Key, key)
	equal(content(served(keys.Get(ctx, key).Execute())), value)

	conditional := keys.Put(ctx, key).IfMatch(fmt.Sprintf(`"%d"`, first.Revision))
	second := served(conditional.Body(file(value)).Execute())
	equal(status(conditional.Body(file(value)).Execute()), 412)

	done := served(keys.Transaction(ctx).Transaction(api.Transaction{
		If:   []api.Compare{{Key: key, Revision: &second.Revision}, {Key: prefix + "b", Absent: api.PtrBool(true)}},
		Then: []api.Step{{Op: "put", Key: prefix + "b", Value: &encoded}, {Op: "get", Key: key}},
	}).Execute())
	equal(done.Succeeded, true)
	equal(done.Results[1].GetValue(), encoded)

	put := api.BatchItem{Op: "put", Key: prefix + "c", Text: api.PtrString("{}"), ContentType: api.PtrString("application/json")}
	equal(served(keys.Batch(ctx).Batch(api.Batch{Items: []api.BatchItem{put}}).Execute()).Failed, 0)
	equal(content(served(keys.Get(ctx, put.Key).Execute())), []byte("{}"))

	scan := keys.Scan(ctx).Prefix(prefix).Limit(2)
	page := served(scan.Execute())
	equal([]string{page.Items[0].Key, page.Items[1].Key, page.Items[1].GetValue()}, []string{key, prefix + "b", encoded})
	page = served(scan.Cursor(page.GetCursor()).KeysOnly(true).Execute())
	equal([]string{page.Items[0].Key, page.GetCursor()}, []string{put.Key, ""})
	equal(served(keys.History(ctx).Key(key).Previous(true).Execute()).Items[0].Previous.Revision, first.Revision)

	lock := client.LocksAPI.Lock(ctx, key)
	held := served(lock.LockRequest(api.LockRequest{Owner: "one", Ttl: api.PtrString("1h")}).Execute())
	equal(held.Acquired, true)
	equal(status(lock.LockRequest(api.LockRequest{Owner: "two"}).Execute()), 409)
	must(client.LocksAPI.Unlock(ctx, key).Owner("one").Execute())

	// These numbers are small here, but exceed 32 bits after a restore.
	_ = []int64{first.Revision, done.GetRevision(), done.Results[0].GetRevision(), page.Items[0].Revision, held.FencingToken}

	keyspace, leases := os.Getenv("ASHLAR_KEYSPACE"), client.LeasesAPI
	lease := served(leases.GrantLease(ctx, keyspace).LeaseRequest(api.LeaseRequest{Ttl: api.PtrString("1h")}).Execute()).Id
	served(client.KeyspacesAPI.PutInKeyspace(ctx, keyspace, key).Lease(lease).Body(file(value)).Execute())
	served(leases.RenewLease(ctx, keyspace, lease).Execute())
	equal(served(leases.GetLease(ctx, keyspace, lease).Keys(true).Execute()).Keys, []string{key})
	must(leases.RevokeLease(ctx, keyspace, lease).Execute())
}
