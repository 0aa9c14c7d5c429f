package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

// The keys are few and their history is compacted, so the data does not grow.
const keys = 200

var (
	shared *etcd.Client
	web    *http.Client
)

func workloads() []workload {
	shared = must(connect(strings.Split(*endpoints, ",")...))
	web = &http.Client{Transport: &http.Transport{TLSClientConfig: secure, MaxIdleConnsPerHost: 20}}
	return []workload{
		{"etcd keys", 10, 200 * time.Millisecond, etcdKeys},
		{"etcd bursts", 1, 10 * time.Second, burst},
		{"etcd locks", 5, time.Second, lock},
		{"etcd clients", 600, 15 * time.Second, etcdClient},
		{"compactions", 1, 10 * time.Second, compact},
		{"HTTP keys", 10, 200 * time.Millisecond, httpKeys},
		{"HTTP watches", 200, 15 * time.Second, httpWatch},
		{"keyspaces", 10, time.Second, keyspace},
	}
}

func connect(to ...string) (*etcd.Client, error) {
	return etcd.New(etcd.Config{Endpoints: to, TLS: secure, Logger: zap.NewNop()})
}

func anyOf(list string) string {
	all := strings.Split(list, ",")
	return all[rand.N(len(all))]
}

func anyKey() string { return fmt.Sprintf("soak/%03d", rand.N(keys)) }

func value(bytes int) string { return strings.Repeat("v", bytes) }

func failure(_ any, err error) error { return err }

func concurrently(calls int, call func(int) error) error {
	failures := make([]error, calls)
	var running sync.WaitGroup
	for i := range calls {
		running.Go(func() { failures[i] = call(i) })
	}
	running.Wait()
	return errors.Join(failures...)
}

func etcdKeys(ctx context.Context) error {
	return errors.Join(
		failure(shared.Txn(ctx).Then(etcd.OpPut(anyKey(), value(6000)), etcd.OpGet(anyKey())).Commit()),
		failure(shared.Get(ctx, anyKey(), etcd.WithRange("soak0"), etcd.WithLimit(10))))
}

func burst(ctx context.Context) error {
	return concurrently(10, func(i int) error { return failure(shared.Put(ctx, fmt.Sprint("large/", i), value(900_000))) })
}

func lock(ctx context.Context) error {
	session, err := concurrency.NewSession(shared, concurrency.WithTTL(10), concurrency.WithContext(ctx))
	if err != nil {
		return err
	}
	return errors.Join(concurrency.NewMutex(session, "lock").Lock(ctx), session.Close())
}

// etcdClient connects, reads, holds a lease and a watch for a while, and disconnects without ending them.
func etcdClient(ctx context.Context) error {
	client, err := connect(anyOf(*endpoints))
	if err != nil {
		return err
	}
	defer client.Close()
	lease, err := client.Grant(ctx, 30)
	if err != nil {
		return err
	}
	err = errors.Join(
		concurrently(12, func(int) error { return failure(client.Get(ctx, anyKey())) }),
		failure(client.KeepAlive(ctx, lease.ID)))
	created := <-client.Watch(ctx, anyKey(), etcd.WithCreatedNotify())
	sleep(ctx, time.Minute)
	return errors.Join(err, created.Err())
}

func compact(ctx context.Context) error {
	written, err := shared.Put(ctx, "compacted", "")
	if err != nil {
		return err
	}
	return failure(shared.Compact(ctx, written.Header.Revision))
}

// open returns the body of a successful response. On etcd's port, the host selects the keyspace.
func open(ctx context.Context, method, url, host, body string) (io.ReadCloser, error) {
	request := must(http.NewRequestWithContext(ctx, method, url, strings.NewReader(body)))
	request.Host = host
	response, err := web.Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		return nil, errors.Join(fmt.Errorf("%s %s: %s", method, url, response.Status), response.Body.Close())
	}
	return response.Body, nil
}

func send(ctx context.Context, method, url, host, body string) error {
	response, err := open(ctx, method, url, host, body)
	if err != nil {
		return err
	}
	return errors.Join(failure(io.Copy(io.Discard, response)), response.Close())
}

func httpKeys(ctx context.Context) error {
	path := "/v1/kv/" + anyKey()
	return errors.Join(
		send(ctx, "PUT", anyOf(*stores)+path, "", value(6000)),
		send(ctx, "GET", anyOf(*stores)+path, "", ""),
		send(ctx, "GET", anyOf(*stores)+"/v1/kv?prefix=soak/&limit=10", "", ""))
}

// httpWatch reads none of its events, and resets its connection after a while.
func httpWatch(ctx context.Context) error {
	events, err := open(ctx, "GET", anyOf(*stores)+"/v1/watch?prefix="+anyKey(), "", "")
	if err != nil {
		return err
	}
	sleep(ctx, time.Minute)
	return events.Close()
}

// keyspace creates a keyspace, uses it through every store and both APIs, and deletes it.
func keyspace(ctx context.Context) error {
	name := fmt.Sprint("soak-", rand.Uint64())
	url := anyOf(*stores) + "/v1/keyspaces/" + name
	err := errors.Join(send(ctx, "PUT", url, "", ""), send(ctx, "PUT", url+"/kv/key", "", "value"))
	for endpoint := range strings.SplitSeq(*endpoints, ",") {
		err = errors.Join(err, send(ctx, "POST", "https://"+endpoint+"/v3/lease/grant", name+".ashlar", `{"TTL":60}`))
	}
	return errors.Join(err, send(ctx, "DELETE", url, "", ""))
}
