package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	connectionsPerServer = 2
	listedKeys           = 500
	objectBytes          = 2048
	objects              = 5000
	watchWriters         = 8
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
	if method, header, ok := httpWorkload(name); ok {
		for i := range *clients {
			load.workers = append(load.workers, httpRequest(servers[i%len(servers)], method, header))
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
	case "fill":
		return func(first int) error { return putBatch(client, first) }
	case "churn":
		return func(key int) error { return readAndUpdate(client, keyName(key)) }
	case "put":
		return func(key int) error { return put(keyName(key)) }
	case "watch":
		return func(key int) error { return put("watch/" + keyName(key)) }
	case "get":
		return func(key int) error { return get(1, keyName(key)) }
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

func httpWorkload(name string) (method, header string, ok bool) {
	switch name {
	case "http-put":
		return http.MethodPut, "", true
	case "http-get":
		return http.MethodGet, "", true
	case "proxied-get":
		return http.MethodGet, "X-Request-Id: 1\r\n", true
	}
	return "", "", false
}

// httpRequest uses one connection without http.Client, whose goroutines would take much of the CPU from the servers.
func httpRequest(server, method, header string) request {
	connection, err := net.Dial("tcp", server)
	must(err)
	if secure != nil {
		connection = tls.Client(connection, secure)
	}
	responses, body := bufio.NewReader(connection), ""
	if *token != "" {
		header += "Authorization: Bearer " + *token + "\r\n"
	}
	if method == http.MethodPut {
		body = randomText(*valueBytes)
		header += fmt.Sprintf("Content-Length: %d\r\n", len(body))
	}
	return func(key int) error {
		_, err := fmt.Fprintf(connection, "%s %s%s HTTP/1.1\r\nHost: %s\r\n%s\r\n%s", method, *keysPath, keyName(key), server, header, body)
		must(err)
		response, err := http.ReadResponse(responses, nil)
		must(err)
		_, err = io.Copy(io.Discard, response.Body)
		must(err)
		if response.StatusCode >= http.StatusMultipleChoices {
			return fmt.Errorf("%s %s: %s", method, keyName(key), response.Status)
		}
		return nil
	}
}

func keyName(index int) string {
	return fmt.Sprintf("bench/%0*d", *keyBytes-len("bench/"), index)
}

// randomText returns bytes that no compression can shrink.
func randomText(size int) string {
	bytes := make([]byte, size)
	rand.Read(bytes)
	return string(bytes)
}
