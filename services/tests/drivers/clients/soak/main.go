// Command soak is the client of services/tests/drivers/soak.py. It runs a steady mix of workloads on both APIs over TLS,
// until standard input closes. It then prints the results of each workload as one line of JSON.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"sync"
	"time"
)

const (
	runTimeout  = 2 * time.Minute
	failuresMax = 100_000 // whose times are kept, for each workload
)

var (
	endpoints = flag.String("eps", "", "host:port of etcd's API, separated by commas")
	stores    = flag.String("stores", "", "URLs of the HTTP API, separated by commas")
	caFile    = flag.String("ca", "", "the CA of the stores")
	percent   = flag.Int("load", 100, "percentage of the workers that run")
	secure    = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "127.0.0.1"}
)

// A workload is repeated by each of its workers, with pauses of about that length.
type workload struct {
	name    string
	workers int
	pause   time.Duration
	run     func(context.Context) error
}

type result struct {
	lock   sync.Mutex
	Done   int    `json:"done"`
	Failed int    `json:"failed"`
	Hung   int    `json:"hung"`
	Error  string `json:"error"`
	// The start and the end of each failed run, in milliseconds since 1970.
	Failures [][2]int64 `json:"failures"`
}

func (r *result) record(began time.Time, err error, hasHung bool) {
	r.lock.Lock()
	defer r.lock.Unlock()
	if hasHung {
		r.Hung++
	}
	if err == nil {
		r.Done++
	} else {
		r.Failed++
		r.Error = err.Error()
		if len(r.Failures) < failuresMax {
			r.Failures = append(r.Failures, [2]int64{began.UnixMilli(), time.Now().UnixMilli()})
		}
	}
}

// sleep waits for a random time below the limit, and returns false if the context ends first.
func sleep(ctx context.Context, limit time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(rand.N(limit)):
		return true
	}
}

func (w workload) repeat(running context.Context, seen *result) {
	for sleep(running, 2*w.pause) {
		ctx, cancel := context.WithTimeout(running, runTimeout)
		began := time.Now()
		if err := w.run(ctx); running.Err() == nil {
			seen.record(began, err, ctx.Err() != nil)
		}
		cancel()
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	flag.Parse()
	secure.RootCAs.AppendCertsFromPEM(must(os.ReadFile(*caFile)))
	running, stop := context.WithCancel(context.Background())
	results := map[string]*result{}
	var workers sync.WaitGroup
	for _, w := range workloads() {
		seen := &result{}
		results[w.name] = seen
		for range max(1, w.workers**percent/100) {
			workers.Go(func() { w.repeat(running, seen) })
		}
	}
	must(io.Copy(io.Discard, os.Stdin))
	stop()
	workers.Wait()
	must(os.Stdout.Write(must(json.Marshal(results))))
}
