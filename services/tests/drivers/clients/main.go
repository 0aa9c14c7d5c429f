// Command load drives one workload against a cluster, with etcd's own Go client or with plain HTTP/1.1.
//
// It prints the line "counting" when the warm-up is over, and at the end of the counted time one line with three
// numbers: successful operations, failed requests, and the 99th percentile of the latency in nanoseconds. The caller
// samples the CPU time of the servers at these two lines.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	fillTriesMax = 20
	progressKeys = 250_000
	overdueMax   = 10 * time.Minute
)

var (
	name       = flag.String("workload", "put", "fill, fill-txn, churn, or a workload of docs/benchmarks.md")
	endpoints  = flag.String("endpoints", "", "host:port of each server, separated by commas")
	ca         = flag.String("ca", "", "use TLS, and trust the CA in this file")
	token      = flag.String("token", "", "the bearer token, and the password for etcd's API")
	keysPath   = flag.String("keys-path", "/v1/kv/", "the path of the keys in the HTTP API")
	clients    = flag.Int("clients", 64, "requests in flight; for the workload watch, the watchers")
	rate       = flag.Int("rate", 0, "requests of all clients in a second; 0 for a closed loop")
	keys       = flag.Int("keys", 20000, "number of keys")
	keyBytes   = flag.Int("key-bytes", 24, "size of a key")
	valueBytes = flag.Int("value-bytes", 256, "size of a value")
	warmUp     = flag.Duration("warm-up", time.Second, "time before counting")
	counted    = flag.Duration("counted", 5*time.Second, "counted time")
)

// secure is nil without TLS.
var secure *tls.Config

// A request sends one request for the key with this index and waits for its response.
type request func(key int) error

func main() {
	log.SetFlags(0)
	flag.Parse()
	if *ca != "" {
		pem, err := os.ReadFile(*ca)
		must(err)
		secure = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "127.0.0.1"}
		secure.RootCAs.AppendCertsFromPEM(pem)
	}
	if isGrouped() {
		*keys = (*keys + group - 1) / group * group
	}
	load := newWorkload(*name, strings.Split(*endpoints, ","))
	if strings.HasPrefix(*name, "fill") {
		fill(load)
	} else {
		measure(load)
	}
}

// fill writes every key once. Each request writes a batch, and is repeated while the servers refuse it.
func fill(load *workload) {
	var workers sync.WaitGroup
	var next atomic.Int64
	batch := fillBatch()
	for _, send := range load.workers {
		workers.Go(func() {
			for first := int(next.Add(1)-1) * batch; first < *keys; first = int(next.Add(1)-1) * batch {
				err := send(first)
				for tries := 1; err != nil && tries < fillTriesMax; tries++ {
					log.Print(err)
					time.Sleep(time.Second)
					err = send(first)
				}
				must(err)
				if first > 0 && first%progressKeys < batch {
					log.Printf("%d of %d keys", first, *keys)
				}
			}
		})
	}
	workers.Wait()
}

// due returns the time from which the latency of the request with this number counts. In a closed loop a request is due
// when its worker has the response to the last one.
func due(began time.Time, number int) time.Time {
	if *rate == 0 {
		return time.Now()
	}
	return began.Add(time.Duration(number) * time.Second / time.Duration(*rate))
}

func measure(load *workload) {
	began := time.Now()
	start := began.Add(*warmUp)
	end := start.Add(*counted)
	var failed atomic.Int64
	var lock sync.Mutex
	var latencies []time.Duration
	var workers sync.WaitGroup
	for worker, send := range load.workers {
		workers.Go(func() {
			for number := worker; due(began, number).Before(end); number += len(load.workers) {
				sent := due(began, number)
				time.Sleep(time.Until(sent))
				err := send(rand.IntN(*keys))
				if now := time.Now(); err != nil {
					if failed.Add(1) == 1 {
						log.Print(err)
					}
				} else if now.After(start) {
					lock.Lock()
					latencies = append(latencies, now.Sub(sent))
					lock.Unlock()
				}
			}
		})
	}

	time.Sleep(time.Until(start))
	eventsBefore := load.events.Load()
	fmt.Println("counting")
	time.Sleep(time.Until(end))
	if *rate > 0 {
		// Requests that are overdue at the end count too, or a stall would hide them.
		time.AfterFunc(overdueMax, func() { log.Fatalf("requests are overdue by more than %s", overdueMax) })
		workers.Wait()
	}

	lock.Lock()
	if len(latencies) == 0 {
		log.Fatal("no request succeeded")
	}
	operations := int64(len(latencies))
	if load.countsEvents {
		operations = load.events.Load() - eventsBefore
	}
	slices.Sort(latencies)
	fmt.Println(operations, failed.Load(), latencies[len(latencies)*99/100].Nanoseconds())
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
