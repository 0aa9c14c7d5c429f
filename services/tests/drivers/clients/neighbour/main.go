// Command neighbour is either client of services/tests/drivers/neighbour.py. Each client is a process of its own, so that
// neither waits for the other's garbage collector.
//
// A client prints "ready", begins at the next line of its input, and prints one line of JSON.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

var (
	role      = flag.String("role", "", "quiet, or the name of a workload; without one, the workloads are listed")
	endpoints = flag.String("eps", "", "host:port, separated by commas")
	window    = flag.Duration("d", 10*time.Second, "time in which the neighbour begins requests")
	input     = bufio.NewReader(os.Stdin)
)

const requestTimeout = 10 * time.Second

func main() {
	flag.Parse()
	index := slices.IndexFunc(workloads, func(w workload) bool { return w.name == *role })
	switch {
	case *role == "quiet":
		json.NewEncoder(os.Stdout).Encode(quiet(connect("quiet")))
	case index >= 0:
		n := &neighbour{servers: connect("heavy")}
		workloads[index].run(n)
		json.NewEncoder(os.Stdout).Encode(&n.tally)
	default:
		for _, w := range workloads {
			fmt.Printf("%-10s %s\n", w.name, w.about)
		}
	}
}

// connect returns a client for each server. Ashlar takes the keyspace from the host of a request; etcd ignores the host.
func connect(keyspace string) (servers []*etcd.Client) {
	for address := range strings.SplitSeq(*endpoints, ",") {
		servers = append(servers, must(etcd.New(etcd.Config{Endpoints: []string{address}, Logger: zap.NewNop(),
			DialOptions: []grpc.DialOption{grpc.WithAuthority(keyspace + ".localhost")}})))
	}
	return servers
}

func awaitStart() {
	fmt.Println("ready")
	must(input.ReadString('\n'))
}

// A tally counts requests, and keeps the first error.
type tally struct {
	mu     sync.Mutex
	took   []time.Duration
	Done   int    `json:"done"`
	Failed int    `json:"failed"`
	Error  string `json:"error"`
}

func (t *tally) request(send func(context.Context) error) (succeeded bool) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	began := time.Now()
	err := send(ctx)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.took = append(t.took, time.Since(began))
	if err == nil {
		t.Done++
	} else if t.Failed++; t.Failed == 1 {
		t.Error = err.Error()
	}
	return err == nil
}

type verdict struct {
	tally
	Elections uint64 `json:"elections"`
	P99       int64  `json:"p99_ms"`
	Longest   int64  `json:"longest_ms"`
	Lease     bool   `json:"lease"`
}

// quiet begins a put and a get every 20 ms until its input ends. It does not wait for the previous pair, so a stall counts
// for as many requests as it delays.
func quiet(servers []*etcd.Client) *verdict {
	v, first := &verdict{}, servers[0]
	lease := retry(func(ctx context.Context) (*etcd.LeaseGrantResponse, error) { return first.Grant(ctx, 5) }).ID
	renewals := must(first.KeepAlive(context.Background(), lease))
	var givenUp atomic.Bool // by the client: that ends a session and its locks, whatever the servers think
	go func() {
		for range renewals {
		}
		givenUp.Store(true)
	}()
	before := term(servers)
	awaitStart()
	running, stop := context.WithTimeout(context.Background(), *window+6*requestTimeout)
	go func() { input.ReadString('\n'); stop() }()
	var pairs sync.WaitGroup
	for i, tick := 0, time.Tick(20*time.Millisecond); running.Err() == nil; i++ {
		<-tick
		pairs.Go(func() { putAndGet(&v.tally, servers[i%len(servers)], fmt.Sprint("quiet/", i)) })
	}
	pairs.Wait()
	v.Elections = term(servers) - before
	v.Lease = !givenUp.Load() && retry(func(ctx context.Context) (*etcd.LeaseTimeToLiveResponse, error) { return first.TimeToLive(ctx, lease) }).TTL >= 0
	slices.Sort(v.took)
	v.P99, v.Longest = v.took[len(v.took)*99/100].Milliseconds(), v.took[len(v.took)-1].Milliseconds()
	return v
}

func putAndGet(t *tally, c *etcd.Client, key string) {
	if t.request(func(ctx context.Context) error { _, err := c.Put(ctx, key, key); return err }) {
		t.request(func(ctx context.Context) error {
			found, err := c.Get(ctx, key)
			if err == nil && len(found.Kvs) != 1 {
				err = fmt.Errorf("%s is missing after its put", key)
			}
			return err
		})
	}
}

// term is the highest Raft term in the responses to a linearizable read at each server.
func term(servers []*etcd.Client) (highest uint64) {
	for _, c := range servers {
		highest = max(highest, retry(func(ctx context.Context) (*etcd.GetResponse, error) { return c.Get(ctx, "quiet/") }).Header.RaftTerm)
	}
	return highest
}

// retry repeats a request that is not measured, and ends the program when that does not help.
func retry[T any](send func(context.Context) (T, error)) T {
	ctx, cancel := context.WithTimeout(context.Background(), 3*requestTimeout)
	defer cancel()
	response, err := send(ctx)
	for err != nil && ctx.Err() == nil {
		time.Sleep(200 * time.Millisecond)
		response, err = send(ctx)
	}
	return must(response, err)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(*role, ": ", err)
	}
	return value
}
