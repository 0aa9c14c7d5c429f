package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	random "math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	connectionsPerServer = 2
	listedKeys           = 500
	objectBytes          = 2048
	objects              = 5000
	watchWriters         = 8
	idleWatches          = 3000
	mixedReadPercent     = 95
	// The number of keys in a transaction of the workload txn.
	group = 3
	// A prime: its multiples reach every number below a count that it does not divide.
	fillStride = 7_368_787
)

type workload struct {
	workers []request
	// Whether the operations are the events that watchers receive, and not the requests of the workers.
	countsEvents bool
	events       atomic.Int64
}

// newWorkload spreads the clients evenly over the servers, as a Kubernetes Service does.
func newWorkload(name string, servers []string) *workload {
	load := &workload{}
	if strings.HasPrefix(name, "http-") || name == "proxied-get" {
		for i := range *clients {
			load.workers = append(load.workers, httpRequest(name, servers[i%len(servers)], i))
		}
		return load
	}

	connections := make([]*clientv3.Client, connectionsPerServer*len(servers))
	for i := range connections {
		connections[i] = connect(servers[i%len(servers)])
		// The client connects with its first request, which must not be a counted one. This read needs no quorum.
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		_, err := connections[i].Get(ctx, keyName(0), clientv3.WithSerializable())
		for ; err != nil && ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			_, err = connections[i].Get(ctx, keyName(0), clientv3.WithSerializable())
		}
		cancel()
		must(err)
	}
	if name == "objects" {
		fillObjects(connections[0])
	}
	if name == "watched-put" {
		watchOtherKeys(connections)
	}
	workers := *clients
	if name == "watch" {
		load.countsEvents, workers = true, watchWriters
		for i := range *clients {
			go load.watch(connections[i%len(connections)])
		}
	}
	for i := range workers {
		load.workers = append(load.workers, etcdRequest(name, connections[i%len(connections)], i))
	}
	return load
}

func connect(server string) *clientv3.Client {
	config := clientv3.Config{Endpoints: []string{server}, TLS: secure}
	if *token != "" {
		config.Username, config.Password = "any", *token
	}
	client, err := clientv3.New(config)
	must(err)
	return client
}

func objectName(index int) string { return "objects/" + keyName(index) }

// fillObjects writes the objects that an earlier run has not written.
func fillObjects(client *clientv3.Client) {
	const batch = 100
	found, err := client.Get(context.Background(), "objects/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	must(err)
	for first := int(found.Count); first < objects; first += batch {
		var puts []clientv3.Op
		for i := range batch {
			puts = append(puts, clientv3.OpPut(objectName((first+i)*fillStride%objects), randomText(objectBytes)))
		}
		_, err = client.Txn(context.Background()).Then(puts...).Commit()
		must(err)
	}
}

func (load *workload) watch(client *clientv3.Client) {
	for response := range client.Watch(context.Background(), "watch/", clientv3.WithPrefix()) {
		must(response.Err())
		load.events.Add(int64(len(response.Events)))
	}
}

// watchOtherKeys opens watches that no write concerns, each in a stream of its own, as that many clients would.
func watchOtherKeys(connections []*clientv3.Client) {
	for i := range idleWatches {
		watcher := clientv3.NewWatcher(connections[i%len(connections)])
		responses := watcher.Watch(context.Background(), "idle/"+keyName(i), clientv3.WithCreatedNotify())
		if created := <-responses; !created.Created {
			log.Fatalf("watch %d did not open: %v", i, created.Err())
		}
	}
}

func etcdRequest(name string, client *clientv3.Client, worker int) request {
	ctx, value := context.Background(), randomText(*valueBytes)
	put := func(key string) error {
		_, err := client.Put(ctx, key, value)
		return err
	}
	get := func(wanted int, key string, options ...clientv3.OpOption) error {
		response, err := client.Get(ctx, key, options...)
		if err == nil && len(response.Kvs) != wanted {
			return fmt.Errorf("read %d keys at %s, expected %d", len(response.Kvs), key, wanted)
		}
		return err
	}
	switch name {
	case "fill", "fill-txn":
		return func(first int) error { return putBatch(client, first) }
	case "churn":
		return func(key int) error { return readAndUpdate(client, keyName(key)) }
	case "put", "watched-put":
		return func(key int) error { return put(keyName(key)) }
	case "count", "last":
		wanted, options := 0, []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithCountOnly()}
		if name == "last" {
			wanted, options = 1, clientv3.WithLastKey()
		}
		// The put keeps a server from repeating its last response.
		return func(key int) error { return errors.Join(put(keyName(key)), get(wanted, "bench/", options...)) }
	case "watch":
		return func(key int) error { return put("watch/" + keyName(key)) }
	case "get":
		return func(key int) error { return get(1, keyName(key)) }
	case "mixed":
		return mixed(etcdRequest("get", client, worker), etcdRequest("put", client, worker))
	case "txn":
		return func(key int) error { return updateGroup(client, key, value) }
	case "lock":
		return func(key int) error { return lockAndRelease(client, lockName(key, worker)) }
	case "list":
		return func(key int) error {
			first := key % (*keys - listedKeys)
			return get(listedKeys, keyName(first), clientv3.WithRange(keyName(first+listedKeys)))
		}
	case "objects":
		return func(key int) error {
			first := key % (objects - listedKeys)
			return get(listedKeys, objectName(first), clientv3.WithRange(objectName(first+listedKeys)))
		}
	case "connect":
		return func(key int) error {
			own := connect(client.Endpoints()[0])
			defer own.Close()
			_, err := own.Get(ctx, keyName(key))
			return err
		}
	case "update":
		return update(client, "registry/"+keyName(worker))
	}
	log.Fatalf("there is no workload %q", name)
	return nil
}

// fillBatch is the number of keys in one transaction, within etcd's limits.
func fillBatch() int {
	return max(1, min(100, (256<<10)/(*keyBytes+*valueBytes)))
}

// putBatch writes keys that are spread over all keys, each with a value of its own.
func putBatch(client *clientv3.Client, first int) error {
	var puts []clientv3.Op
	for i := first; i < min(first+fillBatch(), *keys); i++ {
		puts = append(puts, clientv3.OpPut(keyName(i*fillStride%*keys), randomText(*valueBytes)))
	}
	_, err := client.Txn(context.Background()).Then(puts...).Commit()
	return err
}

// readAndUpdate replaces an object as Kubernetes' API server does when its cache lacks the object.
func readAndUpdate(client *clientv3.Client, key string) error {
	for {
		found, err := client.Get(context.Background(), key)
		if err != nil {
			return err
		}
		if len(found.Kvs) == 0 {
			return fmt.Errorf("the key %s is missing", key)
		}
		response, err := client.Txn(context.Background()).
			If(clientv3.Compare(clientv3.ModRevision(key), "=", found.Kvs[0].ModRevision)).
			Then(clientv3.OpPut(key, randomText(*valueBytes))).
			Commit()
		if err != nil || response.Succeeded {
			return err
		}
	}
}

// update sends the transaction of Kubernetes' API server: put the object if its revision is unchanged, else read it.
func update(client *clientv3.Client, key string) request {
	object, revision := randomText(objectBytes), int64(0)
	return func(int) error {
		response, err := client.Txn(context.Background()).
			If(clientv3.Compare(clientv3.ModRevision(key), "=", revision)).
			Then(clientv3.OpPut(key, object)).
			Else(clientv3.OpGet(key)).
			Commit()
		switch {
		case err != nil:
		case response.Succeeded:
			revision = response.Header.Revision
		default:
			revision = response.Responses[0].GetResponseRange().Kvs[0].ModRevision
		}
		return err
	}
}

func mixed(get, put request) request {
	return func(key int) error {
		if random.IntN(100) < mixedReadPercent {
			return get(key)
		}
		return put(key)
	}
}

// updateGroup checks that the keys of a group exist, and puts each of them.
func updateGroup(client *clientv3.Client, key int, value string) error {
	var exist []clientv3.Cmp
	var puts []clientv3.Op
	for i := range group {
		name := keyName(key/group*group + i)
		exist = append(exist, clientv3.Compare(clientv3.CreateRevision(name), ">", 0))
		puts = append(puts, clientv3.OpPut(name, value))
	}
	response, err := client.Txn(context.Background()).If(exist...).Then(puts...).Commit()
	if err == nil && !response.Succeeded {
		return fmt.Errorf("a key beside %s is missing", keyName(key))
	}
	return err
}

func lockAndRelease(client *clientv3.Client, name string) error {
	session, err := concurrency.NewSession(client)
	if err != nil {
		return err
	}
	mutex := concurrency.NewMutex(session, name)
	if err = mutex.Lock(context.Background()); err == nil {
		err = mutex.Unlock(context.Background())
	}
	return errors.Join(err, session.Close())
}

// lockName gives each worker names of its own, so that no two compete for a lock. An earlier run has left locks held.
func lockName(key, worker int) string {
	return fmt.Sprintf("%s-%d-%d", keyName(key), os.Getpid(), worker)
}

// isGrouped tells whether the keys come in groups with a common hash tag, as those of `ashlar bench` do for txn.
func isGrouped() bool { return strings.HasSuffix(*name, "txn") }

func keyName(index int) string {
	if isGrouped() {
		return fmt.Sprintf("bench/{%0*d}%d", *keyBytes-len("bench/{}n"), index/group, index%group)
	}
	return fmt.Sprintf("bench/%0*d", *keyBytes-len("bench/"), index)
}

// randomText returns bytes that no compression can shrink.
func randomText(size int) string {
	bytes := make([]byte, size)
	rand.Read(bytes)
	return string(bytes)
}
