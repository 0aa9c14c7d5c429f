package main

// Proxies that lie, to show that the checks can fail.

import (
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"
)

type rawCodec struct{}

func (rawCodec) Name() string                  { return "proto" }
func (rawCodec) Marshal(v any) ([]byte, error) { return *v.(*[]byte), nil }
func (rawCodec) Unmarshal(data []byte, v any) error {
	*v.(*[]byte) = append([]byte{}, data...)
	return nil
}

type liar struct {
	sync.Mutex
	lie     string
	told    bool
	count   int
	earlier map[string][]byte // the first response to each range
	victim  int64
}

func lyingProxies(lie string, servers []string) (addresses []string) {
	l := &liar{lie: lie, earlier: map[string][]byte{}}
	for _, server := range servers {
		to := must(grpc.NewClient(server, grpc.WithTransportCredentials(insecure.NewCredentials())))
		listener := must(net.Listen("tcp", "127.0.0.1:0"))
		go grpc.NewServer(grpc.ForceServerCodec(rawCodec{}), grpc.UnknownServiceHandler(func(_ any, in grpc.ServerStream) error {
			return l.pass(in, to)
		})).Serve(listener)
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses
}

// lyingStores confirm one deletion by /v1/kv that found no key, as if it were the one that had deleted that key.
func lyingStores(stores []string) (urls []string) {
	l, deletedAt := &liar{}, map[string]string{}
	for _, store := range stores {
		proxy := httputil.NewSingleHostReverseProxy(must(url.Parse(store)))
		proxy.ModifyResponse = func(answer *http.Response) error {
			l.Lock()
			defer l.Unlock()
			switch key := answer.Request.URL.Path; {
			case answer.Request.Method != "DELETE" || l.told:
			case answer.StatusCode == 204:
				deletedAt[key] = answer.Header.Get(revisionHeader)
			case answer.StatusCode == 404 && deletedAt[key] != "":
				l.told, answer.StatusCode = true, 200
				answer.Header.Set(revisionHeader, deletedAt[key])
				log.Print("the proxy confirms a second deletion of one key")
			}
			return nil
		}
		urls = append(urls, httptest.NewServer(proxy).URL)
	}
	return urls
}

func (l *liar) pass(in grpc.ServerStream, to *grpc.ClientConn) error {
	method, _ := grpc.MethodFromServerStream(in)
	var first []byte
	if err := in.RecvMsg(&first); err != nil {
		return err
	}
	if l.lie == "lost-keepalive" && strings.HasSuffix(method, "/LeaseKeepAlive") {
		confirmation := must(proto.Marshal(&pb.LeaseKeepAliveResponse{Header: &pb.ResponseHeader{}, TTL: 5}))
		return in.SendMsg(&confirmation)
	}
	out, err := to.NewStream(in.Context(), &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method, grpc.ForceCodec(rawCodec{}))
	if err != nil {
		return err
	}
	go func() {
		for message := first; out.SendMsg(&message) == nil && in.RecvMsg(&message) == nil; {
		}
		out.CloseSend()
	}()
	for {
		var message []byte
		if err := out.RecvMsg(&message); err != nil {
			if err.Error() == "EOF" {
				return nil
			}
			return err
		}
		if message = l.change(method, first, message); message != nil {
			in.SendMsg(&message)
		}
	}
}

// change returns what the client gets in place of a response; nil for nothing.
func (l *liar) change(method string, asked, message []byte) []byte {
	l.Lock()
	defer l.Unlock()
	tell := func(what string) { l.told = true; log.Print("the proxy ", what) }
	switch {
	case l.lie == "stale-read" && !l.told && strings.HasSuffix(method, "/Range"):
		var get pb.RangeRequest
		var now, then pb.RangeResponse
		check(proto.Unmarshal(asked, &get))
		check(proto.Unmarshal(message, &now))
		old, known := l.earlier[string(asked)]
		l.earlier[string(asked)] = message
		check(proto.Unmarshal(old, &then))
		if l.count++; known && l.count > 50 && !get.Serializable && get.Revision == 0 && now.Header.Revision > then.Header.Revision+20 {
			tell("repeats an earlier answer to one read")
			return old
		}
	case strings.HasSuffix(method, "/Watch"):
		var watch pb.WatchRequest
		var response pb.WatchResponse
		check(proto.Unmarshal(asked, &watch))
		check(proto.Unmarshal(message, &response))
		events := response.Events
		if l.lie == "lost-event" && !l.told && len(events) > 0 && len(watch.GetCreateRequest().GetKey()) == 1 {
			if l.count++; l.count > 50 {
				tell("drops one message of one watch")
				return nil
			}
		}
		for i := 1; l.lie == "half-txn" && i < len(events); i++ {
			if revision := events[i].Kv.ModRevision; revision == events[i-1].Kv.ModRevision && (l.victim == 0 || l.victim == revision) {
				if l.victim = revision; !l.told {
					tell("drops one event of one transaction from all watches")
				}
				response.Events = append(events[:i:i], events[i+1:]...)
				return must(proto.Marshal(&response))
			}
		}
	}
	return message
}
