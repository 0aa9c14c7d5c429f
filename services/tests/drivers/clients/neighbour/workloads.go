package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	etcd "go.etcd.io/etcd/client/v3"
)

// A workload prepares its data, calls begin, and then sends requests that are all within the limits of docs/etcd.md.
type workload struct {
	name, about string
	run         func(*neighbour)
}

var workloads = []workload{
	{"delete", "1 client writes 50,000 keys and deletes them as one range, again and again", func(n *neighbour) {
		n.fill("heavy/0/", 50_000)
		n.begin()
		for i := 1; n.hasTime(); i++ {
			n.request(func(ctx context.Context) error {
				_, err := n.servers[0].Delete(ctx, fmt.Sprintf("heavy/%d/", i-1), etcd.WithPrefix())
				return err
			})
			n.fill(fmt.Sprintf("heavy/%d/", i), 50_000)
		}
	}},
	{"revoke", "6 leases of 9,000 keys each are revoked at once, again and again", func(n *neighbour) {
		leases := n.leases(6, 9_000, 600)
		n.begin()
		for n.hasTime() {
			n.repeat(len(leases), len(leases), func(ctx context.Context, c *etcd.Client, i int) error {
				_, err := c.Revoke(ctx, leases[i])
				return err
			})
			leases = n.leases(6, 9_000, 600)
		}
	}},
	{"compare", "16 clients put a key if none of 40,000 keys has changed", func(n *neighbour) {
		unchanged := etcd.Compare(etcd.ModRevision("heavy/a/"), "<", n.fill("heavy/a/", 40_000)+1).WithPrefix()
		n.begin()
		n.repeat(16, 100_000, func(ctx context.Context, c *etcd.Client, _ int) error {
			_, err := c.Txn(ctx).If(unchanged).Then(etcd.OpPut("heavy/b", small)).Commit()
			return err
		})
	}},
	{"emptied", "1 client sends transactions that count a prefix 100 times and put a key; its 60,000 keys were deleted and compacted", func(n *neighbour) {
		n.empty("heavy/a/", 60_000)
		steps := []etcd.Op{etcd.OpPut("heavy/b", small)}
		for range 100 {
			steps = append(steps, etcd.OpGet("heavy/a/", etcd.WithPrefix(), etcd.WithCountOnly()))
		}
		n.begin()
		n.repeat(1, 100_000, func(ctx context.Context, c *etcd.Client, _ int) error {
			_, err := c.Txn(ctx).Then(steps...).Commit()
			return err
		})
	}},
	{"watches", "4 clients write 128 keys at a time, beside 5,000 watches of other keys at each server", func(n *neighbour) {
		for _, c := range n.servers {
			watch(c, 5_000, func(i int) *pb.WatchCreateRequest { return &pb.WatchCreateRequest{Key: []byte(key("heavy/w/", i))} })
		}
		n.begin()
		n.repeat(4, 100_000, putMany)
	}},
	{"flood", "900 clients write 128 keys at a time", func(n *neighbour) {
		n.begin()
		n.repeat(900, 100_000, putMany)
	}},
	{"large", "16 clients put values of 1 MiB", func(n *neighbour) {
		value := random(1 << 20)
		n.begin()
		n.repeat(16, 1_500, func(ctx context.Context, c *etcd.Client, i int) error {
			_, err := c.Put(ctx, key("heavy/a/", i%100), value)
			return err
		})
	}},
	{"lists", "12 clients list 20,000 keys, sorted by their values", func(n *neighbour) {
		n.fill("heavy/a/", 20_000)
		n.begin()
		n.repeat(12, 100_000, func(ctx context.Context, c *etcd.Client, _ int) error {
			_, err := c.Get(ctx, "heavy/a/", etcd.WithPrefix(), etcd.WithSort(etcd.SortByValue, etcd.SortDescend))
			return err
		})
	}},
	{"http", "32 clients write 1,024 keys by /v1/batch and delete their prefix; on etcd, by gRPC", batchesAndDeletions},
	{"resume", "2,000 watches at each server resume from before 20,000 changes, while 4 clients write", resumingWatches},
}

func resumingWatches(n *neighbour) {
	n.fill("heavy/old/", 20_000)
	n.begin()
	for _, c := range n.servers {
		go watch(c, 2_000, func(i int) *pb.WatchCreateRequest {
			return &pb.WatchCreateRequest{Key: []byte(key("heavy/old/", 10*i)), StartRevision: int64(2 + i%100)}
		})
	}
	n.repeat(4, 100_000, putMany)
}

var small = random(64)

func random(bytes int) string {
	value := make([]byte, bytes)
	rand.Read(value)
	return string(value)
}

func key(prefix string, i int) string { return fmt.Sprintf("%s%024d", prefix, i) }

func puts(prefix string, from, to int, options ...etcd.OpOption) (steps []etcd.Op) {
	for i := from; i < to; i++ {
		steps = append(steps, etcd.OpPut(key(prefix, i), small, options...))
	}
	return steps
}

func putMany(ctx context.Context, c *etcd.Client, i int) error {
	_, err := c.Txn(ctx).Then(puts("heavy/a/", i%400*128, i%400*128+128)...).Commit()
	return err
}

// A neighbour counts only its heavy requests, not those that make their data.
type neighbour struct {
	tally
	servers []*etcd.Client
	end     time.Time
}

func (n *neighbour) begin() {
	awaitStart()
	n.end = time.Now().Add(*window)
}

func (n *neighbour) hasTime() bool { return n.end.IsZero() || time.Now().Before(n.end) }

// spread has clients, evenly at all servers, do the steps 0 to most-1 while there is time.
func (n *neighbour) spread(clients, most int, step func(c *etcd.Client, i int)) {
	var next atomic.Int64
	var running sync.WaitGroup
	for client := range clients {
		running.Go(func() {
			for i := int(next.Add(1)) - 1; i < most && n.hasTime(); i = int(next.Add(1)) - 1 {
				step(n.servers[client%len(n.servers)], i)
			}
		})
	}
	running.Wait()
}

// repeat spreads heavy requests. A client waits a moment after a failure.
func (n *neighbour) repeat(clients, most int, send func(ctx context.Context, c *etcd.Client, i int) error) {
	n.spread(clients, most, func(c *etcd.Client, i int) {
		if !n.request(func(ctx context.Context) error { return send(ctx, c, i) }) {
			time.Sleep(100 * time.Millisecond)
		}
	})
}

// fill writes keys, and returns the revision after that.
func (n *neighbour) fill(prefix string, keys int, options ...etcd.OpOption) int64 {
	n.spread(6, (keys+127)/128, func(c *etcd.Client, i int) {
		steps := puts(prefix, i*128, min(keys, i*128+128), options...)
		retry(func(ctx context.Context) (*etcd.TxnResponse, error) { return c.Txn(ctx).Then(steps...).Commit() })
	})
	return retry(func(ctx context.Context) (*etcd.GetResponse, error) { return n.servers[0].Get(ctx, prefix) }).Header.Revision
}

// empty writes keys, deletes them a thousand at a time, and compacts.
func (n *neighbour) empty(prefix string, keys int) {
	c, revision := n.servers[0], n.fill(prefix, keys)
	for i := 0; i < keys; i += 1_000 {
		revision = retry(func(ctx context.Context) (*etcd.DeleteResponse, error) {
			return c.Delete(ctx, key(prefix, i), etcd.WithRange(key(prefix, i+1_000)))
		}).Header.Revision
	}
	retry(func(ctx context.Context) (*etcd.CompactResponse, error) {
		return c.Compact(ctx, revision, etcd.WithCompactPhysical())
	})
}

func (n *neighbour) leases(count, keys int, ttl int64) (leases []etcd.LeaseID) {
	for range count {
		lease := retry(func(ctx context.Context) (*etcd.LeaseGrantResponse, error) { return n.servers[0].Grant(ctx, ttl) }).ID
		n.fill(fmt.Sprintf("heavy/%x/", lease), keys, etcd.WithLease(lease))
		leases = append(leases, lease)
	}
	return leases
}

// watch creates watches on one stream, and returns the number of their events, which goes on growing.
func watch(c *etcd.Client, count int, request func(i int) *pb.WatchCreateRequest) *atomic.Int64 {
	stream, events := must(pb.NewWatchClient(c.ActiveConnection()).Watch(context.Background())), &atomic.Int64{}
	created := make(chan bool, count)
	go func() {
		defer close(created)
		for response, err := stream.Recv(); err == nil; response, err = stream.Recv() {
			if events.Add(int64(len(response.Events))); response.Created {
				created <- !response.Canceled
			}
		}
	}()
	for i := range count {
		must(0, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: request(i)}}))
	}
	for range count {
		if !<-created {
			must(0, fmt.Errorf("a watch was refused"))
		}
	}
	return events
}
