package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"

	etcd "go.etcd.io/etcd/client/v3"
)

// In `ashlar dev`, the port of the HTTP API is this far above that of etcd's API.
const httpPortDistance = 8080 - 2379

func batchesAndDeletions(n *neighbour) {
	members := retry(func(ctx context.Context) (*etcd.MemberListResponse, error) { return n.servers[0].MemberList(ctx) })
	writeAndDelete := byGRPC
	if strings.HasPrefix(members.Members[0].Name, "store-") {
		writeAndDelete = byHTTP
	}
	n.begin()
	n.repeat(32, 100_000, func(ctx context.Context, c *etcd.Client, i int) error {
		return writeAndDelete(ctx, c, fmt.Sprintf("heavy/%d/", i))
	})
}

func byGRPC(ctx context.Context, c *etcd.Client, prefix string) error {
	for first := 0; first < 1_024; first += 128 {
		if _, err := c.Txn(ctx).Then(puts(prefix, first, first+128)...).Commit(); err != nil {
			return err
		}
	}
	_, err := c.Delete(ctx, prefix, etcd.WithPrefix())
	return err
}

func byHTTP(ctx context.Context, c *etcd.Client, prefix string) error {
	server := netip.MustParseAddrPort(c.Endpoints()[0])
	base := fmt.Sprintf("http://%s:%d/v1/keyspaces/heavy", server.Addr(), server.Port()+httpPortDistance)
	items := make([]string, 1_024)
	for i := range items {
		items[i] = fmt.Sprintf(`{"op":"put","key":%q,"text":"%064d"}`, key(prefix, i), i)
	}
	if err := sendHTTP(ctx, http.MethodPost, base+"/batch", `{"items":[`+strings.Join(items, ",")+"]}"); err != nil {
		return err
	}
	return sendHTTP(ctx, http.MethodDelete, base+"/kv?prefix="+prefix, "")
}

func sendHTTP(ctx context.Context, method, url, body string) error {
	response, err := http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err = io.Copy(io.Discard, response.Body); err == nil && response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", method, response.Status)
	}
	return err
}
