// A pod with configuration, a leader and a registry, on etcd's Go client. ETCD_ENDPOINTS lists the stores.
package main

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"log"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const ttlSeconds = 6

// A view returns the latest keys and values below a prefix.
type view func() map[string]string

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	client, err := clientv3.New(clientv3.Config{
		Endpoints:            strings.Split(cmp.Or(os.Getenv("ETCD_ENDPOINTS"), "localhost:2379"), ","),
		DialKeepAliveTime:    10 * time.Second, // Without keep-alives, a watch would stay with a frozen store.
		DialKeepAliveTimeout: 5 * time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	config, members := follow(ctx, client, "config/"), follow(ctx, client, "members/")
	retry(ctx, func() error { return serve(ctx, client, cmp.Or(os.Getenv("HOSTNAME"), "localhost"), config, members) })
}

// serve registers the pod, and writes a report while the pod leads. It returns when the lease may be lost.
func serve(ctx context.Context, client *clientv3.Client, pod string, config, members view) error {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(ttlSeconds))
	if err != nil {
		return err
	}
	defer session.Close() // Ends the registration and the leadership at once.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { <-session.Done(); cancel() }()

	if _, err = client.Put(ctx, "members/"+pod, pod+":7080", clientv3.WithLease(session.Lease())); err != nil {
		return err
	}
	election := concurrency.NewElection(session, "leader")
	if err = election.Campaign(ctx, pod); err != nil {
		return err
	}
	fence := clientv3.Compare(clientv3.CreateRevision(election.Key()), "=", election.Rev())
	for ; ; time.Sleep(time.Second) {
		greeting := cmp.Or(config()["config/shop.greeting"], "hello")
		text := fmt.Sprint(greeting, " from ", pod, " to ", slices.Sorted(maps.Keys(members())))
		written, err := client.Txn(ctx).If(fence).Then(clientv3.OpPut("{report}last", text)).Commit()
		if err != nil || !written.Succeeded {
			return cmp.Or(err, concurrency.ErrElectionNotLeader)
		}
	}
}

// follow loads the keys below a prefix, and watches them in the background. It ends the program if they do not load.
func follow(ctx context.Context, client *clientv3.Client, prefix string) view {
	var latest atomic.Pointer[map[string]string]
	go retry(ctx, func() error { return mirror(ctx, client, prefix, &latest) })
	for deadline := time.Now().Add(30 * time.Second); latest.Load() == nil; time.Sleep(10 * time.Millisecond) {
		if ctx.Err() != nil || time.Now().After(deadline) {
			log.Fatalf("The keys below %s have not loaded. Check ETCD_ENDPOINTS.", prefix)
		}
	}
	return func() map[string]string { return *latest.Load() }
}

// mirror lists the keys, and applies their changes until the watch fails, as it does after a compaction.
func mirror(ctx context.Context, client *clientv3.Client, prefix string, latest *atomic.Pointer[map[string]string]) error {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	list, err := client.Get(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	keys := map[string]string{}
	for _, kv := range list.Kvs {
		if !isLock(string(kv.Key), string(kv.Value), kv.Lease) {
			keys[string(kv.Key)] = string(kv.Value)
		}
	}
	latest.Store(new(maps.Clone(keys)))
	for changes := range client.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(list.Header.Revision+1)) {
		if changes.Err() != nil {
			return changes.Err()
		}
		for _, event := range changes.Events {
			key, value := string(event.Kv.Key), string(event.Kv.Value)
			if event.Type == clientv3.EventTypeDelete || isLock(key, value, event.Kv.Lease) {
				delete(keys, key)
			} else {
				keys[key] = value
			}
		}
		latest.Store(new(maps.Clone(keys)))
	}
	return ctx.Err()
}

// isLock reports whether a key belongs to a lock: NAME.lock, or a place in the queue, which etcd's clients name after
// their lease, and Ashlar's HTTP API after the owner.
func isLock(key, value string, lease int64) bool {
	name := key[:max(0, strings.LastIndex(key, "/"))]
	owner := sha256.Sum256([]byte(name + "\x00" + value))
	return lease != 0 && (strings.HasSuffix(key, ".lock") || key == fmt.Sprintf("%s/%x", name, lease) ||
		key == fmt.Sprintf("%s/%x", name, binary.BigEndian.Uint64(owner[:])>>1|1))
}

// retry runs a task again and again, until the program stops.
func retry(ctx context.Context, task func() error) {
	for err := task(); ctx.Err() == nil; err = task() {
		log.Print("Retrying after: ", err)
		time.Sleep(time.Second)
	}
}
