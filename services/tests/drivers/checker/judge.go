package main

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

func request(op *porcupine.Operation) model.EtcdRequest { return op.Input.(model.EtcdRequest) }

func answer(op *porcupine.Operation) model.MaybeEtcdResponse {
	return op.Output.(model.MaybeEtcdResponse)
}

// history has all operations, and what the responses and events tell about the time of each revision.
type history struct {
	ops    []*porcupine.Operation
	events map[int64][]model.WatchEvent     // of a revision, the longest list that a watch got
	shown  []int64                          // by revision: when a client first knew that it, or a later one, exists
	made   map[int64][]*porcupine.Operation // acknowledged writes, by the revision in their response
	until  []int64                          // by revision: the last call of an acknowledged put with this or a lower revision
}

func (r *round) judge(reports []report.ClientReport, uniqueRevisions bool) {
	r.dropEarlierRounds(reports)
	r.shift(reports)
	reports = copyOf(reports)
	if waived["backward-progress"] {
		r.dropBackwardProgress(reports)
	}
	h := r.gather(reports)
	persisted, complete := r.rebuild(h, reports)
	if !complete {
		return
	}
	logger := must(zap.NewDevelopment(zap.IncreaseLevel(zap.ErrorLevel), zap.AddStacktrace(zap.FatalLevel),
		zap.WrapCore(func(all zapcore.Core) zapcore.Core { return zapcore.NewSamplerWithOptions(all, time.Hour, 3, 0) })))
	result := validate.ValidateAndReturnVisualize(logger, validate.Config{ExpectRevisionUnique: uniqueRevisions}, reports, persisted, 2*time.Minute)
	if status := result.Linearization.Status; status == validate.Timeout || status == validate.DeadlineExceeded {
		r.Unknown = append(r.Unknown, "the linearization took too long")
	} else if err := result.Error(); err != nil {
		r.problem("etcd's validator: %v", err)
	}
	r.checkLooks(h, model.NewReplay(persisted))
	r.checkCompactions(h, reports)
	r.checkWatches(reports)
	r.checkLeases(h)
}

// copyOf lets the judge complete and drop operations, while the history that is kept has what the clients saw.
func copyOf(reports []report.ClientReport) (copied []report.ClientReport) {
	for _, c := range reports {
		c.KeyValue, c.Watch = slices.Clone(c.KeyValue), slices.Clone(c.Watch)
		copied = append(copied, c)
	}
	return copied
}

// dropEarlierRounds removes the events from before this round, which the model does not know. etcd's watches of all keys
// ask for revision 2, and a member that has not applied the round's first compaction still has such events.
func (r *round) dropEarlierRounds(reports []report.ClientReport) {
	r.checkEarlierRounds(reports)
	for _, c := range reports {
		for i := range c.Watch {
			w := &c.Watch[i]
			var kept []model.WatchResponse
			last := w.Request.Revision
			for _, response := range w.Responses {
				var events []model.WatchEvent
				for _, event := range response.Events {
					if event.Revision > r.base {
						events = append(events, event)
					} else if last == 0 || event.Revision < last {
						r.problem("a watch from revision %d got revision %d of an earlier round, before its start or out of order",
							w.Request.Revision, event.Revision)
						continue
					} else {
						r.Counts["events of earlier rounds"]++
					}
					last = event.Revision
				}
				if len(events) > 0 || len(response.Events) == 0 {
					response.Events = events
					kept = append(kept, response)
				}
			}
			w.Responses = kept
		}
	}
}

// checkEarlierRounds demands that all watches agree on each event from before this round, and that a watch of all keys
// skips no revision after such an event.
func (r *round) checkEarlierRounds(reports []report.ClientReport) {
	type change struct {
		revision int64
		key      string
	}
	seen := map[change]model.PersistedEvent{}
	for _, c := range reports {
		for _, w := range c.Watch {
			hasAllKeys := w.Request.WithPrefix && w.Request.Key == ""
			var last int64
			for _, response := range w.Responses {
				for _, event := range response.Events {
					if hasAllKeys && last > 0 && last <= r.base && event.Revision > last+1 {
						r.problem("a watch of all keys skipped from revision %d of an earlier round to %d", last, event.Revision)
					}
					last = event.Revision
					if event.Revision > r.base {
						continue
					}
					id := change{event.Revision, event.Key}
					if other, known := seen[id]; known && other != event.PersistedEvent {
						r.problem("watches disagree on the key %q at revision %d of an earlier round", event.Key, event.Revision)
					}
					seen[id] = event.PersistedEvent
				}
			}
		}
	}
}

// shift renumbers all revisions, since the model begins at 1.
func (r *round) shift(reports []report.ClientReport) {
	move := func(revision *int64) {
		if *revision > 0 {
			*revision -= r.base - 1
		}
	}
	moveKeys := func(found []model.KeyValue) {
		for i := range found {
			move(&found[i].ModRevision)
		}
	}
	for _, c := range reports {
		for i := range c.KeyValue {
			op := &c.KeyValue[i]
			in, out := request(op), answer(op)
			switch in.Type {
			case model.Range:
				move(&in.Range.Revision)
			case model.Compact:
				move(&in.Compact.Revision)
			case model.Txn:
				for j := range in.Txn.Conditions {
					move(&in.Txn.Conditions[j].ExpectedRevision)
				}
			}
			move(&out.Revision)
			if out.Range != nil {
				moveKeys(out.Range.KVs)
			}
			if out.Txn != nil {
				for _, result := range out.Txn.Results {
					moveKeys(result.KVs)
				}
			}
			op.Output, op.Metadata = out, out
		}
		for i := range c.Watch {
			w := &c.Watch[i]
			if w.Request.Revision > 0 {
				w.Request.Revision = max(1, w.Request.Revision-r.base+1)
			}
			for j := range w.Responses {
				move(&w.Responses[j].Revision)
				for k := range w.Responses[j].Events {
					event := &w.Responses[j].Events[k]
					move(&event.Revision)
					if event.PrevValue != nil {
						move(&event.PrevValue.ModRevision)
					}
				}
			}
		}
	}
}

// dropBackwardProgress lets the validator, which stops at the first broken guarantee, get to the others.
func (r *round) dropBackwardProgress(reports []report.ClientReport) {
	for _, c := range reports {
		for i, w := range c.Watch {
			var last int64
			c.Watch[i].Responses = nil
			for _, response := range w.Responses {
				if response.IsProgressNotify && response.Revision < last {
					r.Counts["progress below an event"]++
					continue
				}
				for _, event := range response.Events {
					last = event.Revision
				}
				c.Watch[i].Responses = append(c.Watch[i].Responses, response)
			}
		}
	}
}

// changes tells from a response whether a request made a revision. For a revocation the response does not tell.
func changes(op *porcupine.Operation) bool {
	in, out := request(op), answer(op)
	if out.Txn == nil {
		return false
	}
	steps := in.Txn.OperationsOnSuccess
	if out.Txn.Failure {
		steps = in.Txn.OperationsOnFailure
	}
	for i, step := range steps {
		if step.Type == model.PutOperation || i < len(out.Txn.Results) && out.Txn.Results[i].Deleted > 0 {
			return true
		}
	}
	return false
}

func (r *round) gather(reports []report.ClientReport) *history {
	h := &history{events: map[int64][]model.WatchEvent{}, made: map[int64][]*porcupine.Operation{}}
	first := map[int64]int64{}
	show := func(revision, at int64) {
		if before, known := first[revision]; !known || at < before {
			first[revision] = at
		}
	}
	for _, c := range reports {
		for i := range c.KeyValue {
			op := &c.KeyValue[i]
			h.ops = append(h.ops, op)
			if out := answer(op); out.Error == "" {
				r.Counts["operations"]++
				show(out.Revision, op.Return)
				if changes(op) {
					h.made[out.Revision] = append(h.made[out.Revision], op)
				}
				if out.Persisted {
					r.Counts["writes by /v1/kv"]++
				}
			} else if out.Error != expiry {
				r.Counts["failed operations"]++
				r.Errors[out.Error[:min(len(out.Error), 90)]]++
			}
		}
		for _, w := range c.Watch {
			r.Counts["watches"]++
			for _, response := range w.Responses {
				r.Counts["events"] += len(response.Events)
				if response.IsProgressNotify {
					r.Counts["progress notifications"]++
				}
				if response.Error != "" {
					r.Errors["watch: "+response.Error]++
				}
				byRevision := map[int64][]model.WatchEvent{}
				for _, event := range response.Events {
					byRevision[event.Revision] = append(byRevision[event.Revision], event)
				}
				for revision, events := range byRevision {
					show(revision, response.Time.Nanoseconds())
					if len(events) > len(h.events[revision]) {
						h.events[revision] = events
					}
				}
			}
		}
	}
	slices.SortFunc(h.ops, func(a, b *porcupine.Operation) int { return int(a.Call - b.Call) })
	last := slices.Max(slices.Collect(maps.Keys(first)))
	h.shown, h.until = make([]int64, last+1), make([]int64, last+1)
	for revision, earliest := last, int64(math.MaxInt64); revision > 0; revision-- {
		if at, known := first[revision]; known {
			earliest = min(earliest, at)
		}
		h.shown[revision] = earliest
	}
	for revision := int64(1); revision <= last; revision++ {
		h.until[revision] = h.until[revision-1]
		for _, op := range h.made[revision] {
			h.until[revision] = max(h.until[revision], op.Call)
		}
	}
	r.Counts["revisions"] = int(last - 1)
	return h
}

// rebuild stands in for etcd's WAL: it finds the request of a client that made each revision. A response that names the
// revision decides, and so does one of /v1/kv, which names the number of its change among all changed keys.
// Only without a response do events count: the request must be one for which the model gives these events.
// Writes without a response then have a known outcome, so they get their revision or leave the history.
func (r *round) rebuild(h *history, reports []report.ClientReport) (persisted []model.EtcdRequest, complete bool) {
	var open []*porcupine.Operation
	var compactions []model.EtcdRequest
	var all []porcupine.Operation
	confirmed := map[int64]*porcupine.Operation{} // writes by /v1/kv, by the number of their change
	for _, op := range h.ops {
		all = append(all, *op)
		in, out := request(op), answer(op)
		switch {
		case in.Type == model.LeaseGrant && out.Error == "":
			persisted = append(persisted, in)
		case in.Type == model.Compact && out.Error != "":
			compactions = append(compactions, in) // at the end of the list, they stay in the history as "perhaps"
		case out.Persisted && confirmed[out.PersistedRevision] != nil:
			r.problem("/v1/kv confirmed two writes as change %d: %+v and %+v", out.PersistedRevision, request(confirmed[out.PersistedRevision]).Txn, in.Txn)
			return nil, false
		case out.Persisted:
			confirmed[out.PersistedRevision] = op
		case in.Type == model.LeaseRevoke, in.Type == model.Txn && !in.IsRead() && out.Error != "":
			open = append(open, op)
		}
	}
	slices.SortStableFunc(open, func(a, b *porcupine.Operation) int { return rank(a) - rank(b) })
	state := model.DeterministicModel(model.ModelKeys(all)).Init().(model.EtcdState)
	for _, grant := range persisted {
		state, _ = state.Step(grant)
	}
	for revision, change := int64(2), int64(1); revision < int64(len(h.shown)); revision++ {
		var maker *porcupine.Operation
		made := h.made[revision]
		if op := confirmed[change]; op != nil {
			delete(confirmed, change)
			op.Output = model.MaybeEtcdResponse{Persisted: true, PersistedRevision: revision}
			made = append(made, op)
		}
		if len(made) > 1 {
			r.problem("%d writes were answered with revision %d", len(made), revision)
			return nil, false
		} else if len(made) == 1 {
			maker = made[0]
		} else if i := h.likeliest(open, state, revision); i >= 0 {
			maker = open[i]
			open = slices.Delete(open, i, i+1)
			if out := answer(maker); out.Error != "" {
				if out.Error != expiry {
					r.Counts["writes applied without an answer"]++
				}
				maker.Call, maker.Return = max(maker.Call, h.until[revision]), h.shown[revision]
				maker.ClientId, maker.Output = r.ids.NewStreamID(), model.MaybeEtcdResponse{Persisted: true, PersistedRevision: revision}
			}
		} else if len(h.events[revision]) == 0 {
			r.Unknown = append(r.Unknown, fmt.Sprintf("neither an answer nor an event has revision %d", revision))
			return nil, false
		} else {
			r.problem("no request explains revision %d: %+v", revision, h.events[revision])
			return nil, false
		}
		persisted = append(persisted, request(maker))
		before := state
		if state, _ = state.Step(request(maker)); state.Revision != revision {
			r.problem("the request that was answered with revision %d changes nothing in the model: %+v", revision, request(maker).Txn)
			return nil, false
		}
		change += int64(changedKeys(before, state))
	}
	for change, op := range confirmed {
		r.problem("a write that /v1/kv confirmed as change %d made no revision: %+v", change, request(op).Txn)
	}
	if len(confirmed) > 0 {
		return nil, false
	}
	for i := range reports {
		reports[i].KeyValue = slices.DeleteFunc(slices.Clone(reports[i].KeyValue), func(op porcupine.Operation) bool {
			in := request(&op)
			return answer(&op).Error != "" && !in.IsRead() && in.Type != model.Compact
		})
	}
	return append(persisted, compactions...), true
}

// rank puts first what can explain one revision only, so that the others are left for later ones. A deletion is tried before a
// revocation without a response: a lease that the model keeps too long causes no false alarm.
func rank(op *porcupine.Operation) int {
	switch in := request(op); {
	case answer(op).Error == "":
		return 0
	case in.Type == model.Txn && len(in.Txn.Conditions) > 0:
		return 1
	case in.Type == model.Txn:
		return 2
	}
	return 3
}

func changedKeys(before, after model.EtcdState) (count int) {
	for i, is := range after.KeyValues {
		if is == nil && before.KeyValues[i] != nil || is != nil && is.ModRevision == after.Revision {
			count++
		}
	}
	return count
}

// likeliest returns the index of the request that explains a revision, or -1. One that changes more keys than the watches saw
// is taken only if there is no other: the validator then finds that they lack an event.
func (h *history) likeliest(open []*porcupine.Operation, before model.EtcdState, revision int64) int {
	found := -1
	for i, op := range open {
		if !h.explains(op, before, revision) {
			continue
		}
		if after, _ := before.Step(request(op)); changedKeys(before, after) == len(h.events[revision]) {
			return i
		} else if found < 0 {
			found = i
		}
	}
	return found
}

// explains tells whether a request can have made a revision.
func (h *history) explains(op *porcupine.Operation, before model.EtcdState, revision int64) bool {
	in, out := request(op), answer(op)
	if op.Call >= h.shown[revision] || out.Error == "" && op.Return <= h.until[revision] {
		return false
	}
	after, _ := before.Step(in)
	if after.Revision != revision {
		return false
	}
	if out.LeaseRevoke != nil && len(h.events[revision]) == 0 {
		return out.Revision == revision
	}
	if out.LeaseRevoke != nil && out.Revision != revision {
		return false
	}
	for _, event := range h.events[revision] {
		_, was := before.GetValue(event.Key)
		value, is := after.GetValue(event.Key)
		if event.Type == model.DeleteOperation && (is || !was) ||
			event.Type == model.PutOperation && (!is || value.ModRevision != revision || value.Value != event.Value) {
			return false
		}
	}
	return len(h.events[revision]) > 0
}

// checkLooks wants each look to show its revision, or else one that was the newest at some time during the read.
func (r *round) checkLooks(h *history, replay *model.EtcdReplay) {
	for _, l := range r.looks {
		r.Counts["other reads"]++
		low, high := l.revision, l.revision
		if l.revision == 0 {
			after, _ := slices.BinarySearch(h.shown, l.call)
			later, _ := slices.BinarySearch(h.until, l.end)
			low, high = int64(after-1), int64(later-1)
		}
		fits := false
		for revision := low; revision <= high && !fits; revision++ {
			if state, err := replay.StateForRevision(revision); err == nil {
				want := map[string]string{}
				keys, values, _ := state.KeysValueLeases()
				for i, key := range keys {
					if l.key == "" || l.key == key {
						want[key] = values[i].Value.Value
					}
				}
				fits = maps.Equal(want, l.found)
			}
		}
		if !fits {
			r.problem("%s fits none of the revisions %d to %d: %v", l.by, low, high, l.found)
		}
	}
}

// checkCompactions has what etcd's validator lets pass: refusals, and a missing previous value, that no compaction excuses.
func (r *round) checkCompactions(h *history, reports []report.ClientReport) {
	var asked []*porcupine.Operation
	for _, op := range h.ops {
		if request(op).Type == model.Compact && answer(op).ClientError == "" {
			asked = append(asked, op)
		}
	}
	r.Counts["compactions"] = len(asked) - 1
	compacted := func(at int64) (revision int64) {
		for _, op := range asked {
			if op.Call < at {
				revision = max(revision, request(op).Compact.Revision)
			}
		}
		return revision
	}
	for _, op := range h.ops {
		if in, refusal := request(op), answer(op).Error; in.Type == model.Range && in.Range.Revision > 0 {
			revision := in.Range.Revision
			if strings.Contains(refusal, "future revision") && revision < int64(len(h.shown)) && h.shown[revision] < op.Call ||
				strings.Contains(refusal, "compacted") && revision >= compacted(op.Return) {
				r.problem("a read at revision %d was refused: %s", revision, refusal)
			}
		}
	}
	for _, c := range reports {
		for _, w := range c.Watch {
			next := w.Request.Revision
			for _, response := range w.Responses {
				limit := compacted(response.Time.Nanoseconds())
				if strings.Contains(response.Error, "compacted") && next > 1 && next >= limit {
					r.problem("a watch that needed revision %d ended as compacted, with %d compacted", next, limit)
				}
				for _, event := range response.Events {
					next = event.Revision // a client that connects again may ask for the last revision once more
					if w.Request.WithPrevKV && !event.IsCreate && event.PrevValue == nil {
						r.Counts["events without prev_kv"]++
						if event.Revision > limit {
							r.problem("no previous value at revision %d, with %d compacted", event.Revision, limit)
						}
					}
				}
			}
		}
	}
}

// checkWatches has two promises of etcd that its validator does not look at. Only the watches of Kubernetes ask for a leader.
func (r *round) checkWatches(reports []report.ClientReport) {
	ended, early := 0, 0
	for _, c := range reports {
		for _, w := range c.Watch {
			for _, response := range w.Responses {
				if strings.Contains(response.Error, "no leader") && !strings.HasPrefix(w.Request.Key, "/registry/") {
					ended++
				}
				if response.IsProgressNotify && response.Revision < w.Request.Revision-1 {
					early++
				}
			}
		}
	}
	r.Counts["watches ended by no leader"], r.Counts["progress before the start"] = ended, early
	if ended > 0 && !waived["no-leader"] {
		r.problem("%d watches that did not ask for a leader ended with: no leader", ended)
	}
	if early > 0 && !waived["early-progress"] {
		r.problem("%d progress notifications had a revision before the start of their watch", early)
	}
}

// checkLeases wants no key gone before its time to live has passed since the last confirmed keep-alive was sent.
func (r *round) checkLeases(h *history) {
	ended := map[string]int64{}
	for revision, events := range h.events {
		for _, event := range events {
			if event.Type == model.DeleteOperation {
				ended[event.Key] = h.shown[revision]
			}
		}
	}
	for _, l := range r.leases {
		at, gone := ended[l.key]
		var lived time.Duration
		r.locked(func() { lived = time.Duration(at - l.renewed) })
		switch ttl := time.Duration(l.ttl) * time.Second; {
		case gone && lived < ttl-10*time.Millisecond:
			r.problem("a lease of %v ended %v after a confirmed grant or sign of life was sent", ttl, lived)
		case gone && l.kept:
			r.Counts["kept leases whose signs of life got no answer in time"]++
		case gone:
			r.Counts["left leases ended"]++
			r.Counts["max ms late"] = max(r.Counts["max ms late"], int((lived - ttl).Milliseconds()))
		case l.kept:
			r.Counts["kept leases alive"]++
		}
	}
}
