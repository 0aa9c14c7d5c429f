// Command outage is the client of services/tests/drivers/outage.py. Its modes are:
//
//	fill     writes -keys values of 2 KiB in scattered order
//	check    reads them back, and fails unless every one is whole
//	list     the same in pages of 500 at one revision, as Kubernetes' API server lists
//	served   waits until every endpoint returns the last of them, and prints that moment as Unix time
//	probe    begins -rate puts a second, each on its own, until standard input closes
//	leader   the index in -eps of the leader
//	restore  what `etcdutl snapshot restore` does: FILE NAME DIR PEER-URL CLUSTER
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	random "math/rand/v2"
)

const pollInterval = 50 * time.Millisecond

var (
	mode      = flag.String("mode", "probe", "what to do")
	endpoints = flag.String("eps", "", "host:port, separated by commas")
	keys      = flag.Int("keys", 0, "keys of 2 KiB")
	rate      = flag.Int("rate", 100, "puts a second")
	clients   []*etcd.Client
	ctx       = context.Background()
)

func key(i int) string { return fmt.Sprintf("/registry/pods/%012d", i) }

func value(i int) string {
	bytes := make([]byte, 2048)
	random.NewChaCha8([32]byte{byte(i), byte(i >> 8), byte(i >> 16), byte(i >> 24)}).Read(bytes)
	return string(bytes)
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func fill() {
	batches := slices.Collect(slices.Chunk(rand.Perm(*keys), 100))
	var next atomic.Int64
	var running sync.WaitGroup
	for id := range 6 {
		running.Go(func() {
			for n := next.Add(1) - 1; n < int64(len(batches)); n = next.Add(1) - 1 {
				var puts []etcd.Op
				for _, i := range batches[n] {
					puts = append(puts, etcd.OpPut(key(i), value(i)))
				}
				var err error
				for range 20 {
					if _, err = clients[id%len(clients)].Txn(ctx).Then(puts...).Commit(); err == nil {
						break
					}
					time.Sleep(time.Second)
				}
				must(err)
			}
		})
	}
	running.Wait()
}

func check() {
	for first := 0; first < *keys; first += 1000 {
		page, err := clients[first/1000%len(clients)].Get(ctx, key(first), etcd.WithRange(key(first+1000)))
		must(err)
		if len(page.Kvs) != min(1000, *keys-first) {
			log.Fatalf("%d keys from %s", len(page.Kvs), key(first))
		}
		compare(page, first)
	}
}

func list() {
	const pageKeys = 500
	from, revision := key(0), int64(0)
	for first := 0; first < *keys; first += pageKeys {
		page, err := clients[first/pageKeys%len(clients)].Get(ctx, from, etcd.WithRange(key(*keys)), etcd.WithLimit(pageKeys), etcd.WithRev(revision))
		must(err)
		if len(page.Kvs) != min(pageKeys, *keys-first) || page.Count != int64(*keys-first) {
			log.Fatalf("%d keys and a count of %d from %s", len(page.Kvs), page.Count, key(first))
		}
		compare(page, first)
		from, revision = string(page.Kvs[len(page.Kvs)-1].Key)+"\x00", cmp.Or(revision, page.Header.Revision)
	}
}

func compare(page *etcd.GetResponse, first int) {
	for i, kv := range page.Kvs {
		if string(kv.Value) != value(first+i) {
			log.Fatalf("%s differs", kv.Key)
		}
	}
}

func served() {
	for _, c := range clients {
		for !hasLastValue(c) {
			time.Sleep(pollInterval)
		}
	}
	fmt.Printf("%.3f\n", float64(time.Now().UnixMilli())/1e3)
}

func hasLastValue(c *etcd.Client) bool {
	limited, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	page, err := c.Get(limited, key(*keys-1))
	return err == nil && len(page.Kvs) == 1 && string(page.Kvs[0].Value) == value(*keys-1)
}

func probe() {
	closed := make(chan bool)
	go func() { io.Copy(io.Discard, os.Stdin); close(closed) }()
	var lock sync.Mutex
	var running sync.WaitGroup
	var latencies []time.Duration
	var pause time.Duration
	last, failed, ticks := time.Now(), 0, time.Tick(time.Second/time.Duration(*rate))
	for n := 0; ; n++ {
		select {
		case <-closed:
			ended := time.Now()
			running.Wait()
			if len(latencies) == 0 {
				log.Fatal("no put succeeded")
			}
			slices.Sort(latencies)
			ms := func(percent int) float64 { return latencies[(len(latencies)-1)*percent/100].Seconds() * 1e3 }
			fmt.Printf(`{"pause": %d, "p50": %.2f, "p99": %.2f, "failed": %d}`+"\n", max(pause, ended.Sub(last)).Milliseconds(), ms(50), ms(99), failed)
			return
		case <-ticks:
		}
		running.Go(func() {
			limited, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			began := time.Now()
			_, err := clients[n%len(clients)].Put(limited, fmt.Sprint("probe/", n%1000), value(n)[:256])
			lock.Lock()
			defer lock.Unlock()
			if err != nil {
				failed++
				return
			}
			latencies, pause, last = append(latencies, time.Since(began)), max(pause, time.Since(last)), time.Now()
		})
	}
}

func leader() {
	for i, c := range clients {
		limited, cancel := context.WithTimeout(ctx, time.Second)
		status, err := c.Status(limited, c.Endpoints()[0])
		cancel()
		if err == nil && status.Leader == status.Header.MemberId {
			fmt.Println(i)
			return
		}
	}
	log.Fatal("no leader")
}

func main() {
	flag.Parse()
	if a := flag.Args(); *mode == "restore" {
		must(snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{SnapshotPath: a[0], Name: a[1], OutputDataDir: a[2], PeerURLs: a[3:4], InitialCluster: a[4],
			InitialClusterToken: "restored", RevisionBump: 1e9, MarkCompacted: true}))
		return
	}
	var dial []grpc.DialOption
	if *mode == "served" { // The servers start later, and gRPC would wait a second or more before it connects again.
		steady := backoff.Config{BaseDelay: pollInterval, Multiplier: 1, MaxDelay: pollInterval}
		dial = append(dial, grpc.WithConnectParams(grpc.ConnectParams{Backoff: steady, MinConnectTimeout: time.Second}))
	}
	for _, address := range strings.Split(*endpoints, ",") {
		c, err := etcd.New(etcd.Config{Endpoints: []string{address}, Logger: zap.NewNop(), DialOptions: dial})
		must(err)
		clients = append(clients, c)
	}
	map[string]func(){"fill": fill, "check": check, "list": list, "served": served, "probe": probe, "leader": leader}[*mode]()
}
