package main

// Load that etcd's traffic does not have: /v1/kv, serializable reads, and leases that end.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/model"
)

// A look is a read that the model has no form for. It is compared with the replay.
type look struct {
	by        string
	key       string // empty for all keys
	revision  int64  // 0 when the response tells none; the read is then a linearizable one
	call, end int64
	found     map[string]string
}

type lease struct {
	id, ttl int64
	key     string
	kept    bool
	renewed int64 // when the last request that was confirmed had been sent
}

func (r *round) record(request model.EtcdRequest, call int64, answer model.MaybeEtcdResponse) {
	op := porcupine.Operation{ClientId: r.ids.NewStreamID(), Input: request, Call: call, Output: answer, Return: r.now() + 1}
	r.locked(func() { r.own.KeyValue = append(r.own.KeyValue, op) })
}

func (r *round) recordFirstCompaction() {
	r.record(model.EtcdRequest{Type: model.Compact, Compact: &model.CompactRequest{Revision: r.base}}, r.now(),
		model.MaybeEtcdResponse{EtcdResponse: model.EtcdResponse{Compact: &model.CompactResponse{}, Revision: model.RevisionForNonLinearizableResponse}})
}

func (r *round) see(l look) {
	l.end = r.now()
	r.locked(func() { r.looks = append(r.looks, l) })
}

func (r *round) list(ctx context.Context, member int, options ...clientv3.OpOption) error {
	l := look{by: "a range at " + r.endpoints[member], call: r.now(), found: map[string]string{}}
	answer, err := r.plain[member].Get(ctx, "", append(options, clientv3.WithPrefix())...)
	if err == nil && answer.Header.Revision >= r.base {
		for _, kv := range answer.Kvs {
			l.found[string(kv.Key)] = string(kv.Value)
		}
		l.revision = answer.Header.Revision - r.base + 1
		r.see(l)
	}
	return err
}

func (r *round) serializableReads() {
	for member := range r.plain {
		r.every(200*time.Millisecond, func(ctx context.Context) { r.list(ctx, member, clientv3.WithSerializable()) })
	}
}

// progressRequests has a busy watch at each member ask for its progress, as Kubernetes does for each consistent list.
// etcd's traffic asks only after 100 ms without events. Another watch does the same, and begins far in the future.
func (r *round) progressRequests(ctx context.Context, period time.Duration) {
	watch := func(endpoint string, from int64, period time.Duration) {
		c := must(r.clients.NewClient([]string{endpoint}))
		go func() {
			for range c.Watch(ctx, "", from, true, false, false) {
			}
		}()
		r.every(period, func(ctx context.Context) { c.RequestProgress(ctx) })
	}
	for _, endpoint := range r.endpoints {
		watch(endpoint, r.base+1, period)
		if !waived["early-progress"] {
			watch(endpoint, r.base+1_000_000, time.Second)
		}
	}
}

const revisionHeader = "Ashlar-Revision"

// ask returns the status, the body and the revision of the shard, which counts changed keys. The status is 0 without a response.
func ask(ctx context.Context, method, url, body string) (int, string, int64) {
	request := must(http.NewRequestWithContext(ctx, method, url, strings.NewReader(body)))
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, "", 0
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return 0, "", 0
	}
	change, _ := strconv.ParseInt(answer.Header.Get(revisionHeader), 10, 64)
	return answer.StatusCode, string(text), change
}

// otherAPI writes and reads by /v1/kv, keys of its own and keys of the etcd profiles. The writes go into the history.
// There, PersistedRevision of a confirmed write is the number of its change within the round.
func (r *round) otherAPI(sharedKey func() string) {
	for _, store := range r.stores {
		r.every(60*time.Millisecond, func(ctx context.Context) {
			key, dice := fmt.Sprint("web/", rand.Intn(4)), rand.Intn(10)
			if dice > 0 && rand.Intn(2) == 0 {
				key = sharedKey()
			}
			url, call, value := store+"/v1/kv/"+key, r.now(), fmt.Sprint(r.ids.NewRequestID())
			method, write := "PUT", model.EtcdOperation{Type: model.PutOperation, Put: model.PutOptions{Key: key, Value: model.ToValueOrHash(value)}}
			if dice >= 4 {
				if status, text, _ := ask(ctx, "GET", url, ""); status == 200 {
					r.see(look{by: "GET " + url, key: key, call: call, found: map[string]string{key: text}})
				} else if status == 404 {
					r.see(look{by: "GET " + url, key: key, call: call})
				}
				return
			} else if dice == 0 {
				method, value, write = "DELETE", "", model.EtcdOperation{Type: model.DeleteOperation, Delete: model.DeleteOptions{Key: key}}
			}
			request := model.EtcdRequest{Type: model.Txn, Txn: &model.TxnRequest{OperationsOnSuccess: []model.EtcdOperation{write}}}
			switch status, _, change := ask(ctx, method, url, value); {
			case status/100 == 2:
				r.record(request, call, model.MaybeEtcdResponse{Persisted: true, PersistedRevision: change - r.baseChange})
			case status == 404:
				r.see(look{by: "DELETE " + url, key: key, call: call})
			case status != 503: // which promises that nothing was changed
				r.record(request, call, model.MaybeEtcdResponse{Error: fmt.Sprint("/v1/kv: status ", status)})
			}
		})
	}
}

// lastLooks reads all keys at every member, by both APIs.
func (r *round) lastLooks() {
	for member := range r.plain {
		if err := r.retry(func(ctx context.Context, _ *clientv3.Client) error { return r.list(ctx, member) }); err != nil {
			r.problem("%s does not answer after the faults: %v", r.endpoints[member], err)
		}
	}
	for _, store := range r.stores {
		err := r.retry(func(ctx context.Context, _ *clientv3.Client) error {
			l := look{by: "the list of " + store + "/v1/kv", call: r.now(), found: map[string]string{}}
			status, text, _ := ask(ctx, "GET", store+"/v1/kv?prefix=&limit=1000", "")
			var page struct {
				Items []struct {
					Key   string
					Value []byte
				}
			}
			if status != 200 || json.Unmarshal([]byte(text), &page) != nil {
				return errors.New(fmt.Sprint(status, " ", text))
			}
			for _, item := range page.Items {
				l.found[item.Key] = string(item.Value)
			}
			r.see(l)
			return nil
		})
		if err != nil {
			r.problem("%s does not answer after the faults: %v", store, err)
		}
	}
}

// granter returns a function that makes a lease with one key. For the model, its end is a revocation without a response.
func (r *round) granter() func(ctx context.Context, ttl int64, kept bool) *lease {
	c := must(r.clients.NewClient(r.endpoints))
	return func(ctx context.Context, ttl int64, kept bool) *lease {
		call := r.now()
		granted, err := c.LeaseGrant(ctx, ttl)
		if err != nil {
			return nil
		}
		l := &lease{id: int64(granted.ID), ttl: granted.TTL, key: fmt.Sprint("lease/", r.ids.NewRequestID()), kept: kept, renewed: call}
		r.record(model.EtcdRequest{Type: model.LeaseRevoke, LeaseRevoke: &model.LeaseRevokeRequest{LeaseID: l.id}}, call, model.MaybeEtcdResponse{Error: expiry})
		r.locked(func() { r.leases = append(r.leases, l) })
		c.PutWithLease(ctx, l.key, fmt.Sprint(r.ids.NewRequestID()), l.id)
		return l
	}
}

const expiry = "expiry"

// keptLease sends keep-alives to the members in turn. They go on until the program ends.
func (r *round) keptLease(ttl int64) {
	grant := r.granter()
	var l *lease
	check(r.retry(func(ctx context.Context, _ *clientv3.Client) error {
		if l = grant(ctx, ttl, true); l == nil {
			return errors.New("no lease was granted")
		}
		return nil
	}))
	go func() {
		for i := 0; ; i++ {
			go func() {
				ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
				defer cancel()
				call := r.now()
				if _, err := r.plain[i%len(r.plain)].KeepAliveOnce(ctx, clientv3.LeaseID(l.id)); err == nil {
					r.locked(func() { l.renewed = max(l.renewed, call) })
				}
			}()
			time.Sleep(time.Duration(ttl) * time.Second / 10)
		}
	}()
}

func (r *round) leftLeases() {
	grant := r.granter()
	r.every(time.Second, func(ctx context.Context) { grant(ctx, 2+rand.Int63n(3), false) })
}

func (r *round) awaitLeftLeases() {
	err := r.retry(func(ctx context.Context, c *clientv3.Client) error {
		alive, err := c.Leases(ctx)
		if err != nil {
			return err
		}
		keys, err := c.Get(ctx, "lease/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
		if err != nil {
			return err
		}
		there := map[int64]bool{}
		for _, l := range alive.Leases {
			there[int64(l.ID)] = true
		}
		for _, kv := range keys.Kvs {
			there[kv.Lease] = true
		}
		for _, l := range r.leases {
			if !l.kept && there[l.id] {
				return fmt.Errorf("%s or its lease of %d s is still there", l.key, l.ttl)
			}
		}
		return nil
	})
	if err != nil {
		r.problem("90 s after the load: %v", err)
	}
}
