package main

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"log"
	"net"
	"net/http"
	"strings"
)

// A connection sends requests without http.Client, whose goroutines would take much of the CPU from the servers.
type connection struct {
	socket    net.Conn
	responses *bufio.Reader
	headers   string
	// The body of the last response.
	body bytes.Buffer
}

func dial(server, headers string) *connection {
	socket, err := net.Dial("tcp", server)
	must(err)
	if secure != nil {
		socket = tls.Client(socket, secure)
	}
	if *token != "" {
		headers += "Authorization: Bearer " + *token + "\r\n"
	}
	return &connection{socket: socket, responses: bufio.NewReader(socket), headers: "Host: " + server + "\r\n" + headers}
}

func (c *connection) send(method, path, body string) error {
	length := ""
	if method != http.MethodGet {
		length = fmt.Sprintf("Content-Length: %d\r\n", len(body))
	}
	_, err := fmt.Fprintf(c.socket, "%s %s HTTP/1.1\r\n%s%s\r\n%s", method, path, c.headers, length, body)
	must(err)
	response, err := http.ReadResponse(c.responses, nil)
	must(err)
	c.body.Reset()
	_, err = c.body.ReadFrom(response.Body)
	must(err)
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %s", method, path, response.Status)
	}
	return nil
}

func httpRequest(name, server string, worker int) request {
	const json = "Content-Type: application/json\r\n"
	c := dial(server, map[string]string{"proxied-get": "X-Request-Id: 1\r\n", "http-txn": json, "http-lock": json}[name])
	value := randomText(*valueBytes)
	put := func(key int) error { return c.send(http.MethodPut, *keysPath+keyName(key), value) }
	get := func(key int) error { return c.send(http.MethodGet, *keysPath+keyName(key), "") }
	switch name {
	case "http-put":
		return put
	case "http-get", "proxied-get":
		return get
	case "http-mixed":
		return mixed(get, put)
	case "http-txn":
		encoded := base64.StdEncoding.EncodeToString([]byte(value))
		return func(key int) error { return c.updateGroup(key, encoded) }
	case "http-lock":
		owner := fmt.Sprintf(`{"owner":"client-%05d"}`, worker)
		return func(key int) error {
			path := "/v1/locks/" + lockName(key, worker)
			if err := c.send(http.MethodPost, path, owner); err != nil {
				return err
			}
			return c.send(http.MethodDelete, path, owner)
		}
	}
	log.Fatalf("there is no workload %q", name)
	return nil
}

func (c *connection) updateGroup(key int, encodedValue string) error {
	var exist, puts []string
	for i := range group {
		name := keyName(key/group*group + i)
		exist = append(exist, `{"key":"`+name+`","exists":true}`)
		puts = append(puts, `{"op":"put","key":"`+name+`","value":"`+encodedValue+`"}`)
	}
	err := c.send(http.MethodPost, "/v1/txn", `{"if":[`+strings.Join(exist, ",")+`],"then":[`+strings.Join(puts, ",")+`]}`)
	if err == nil && !bytes.Contains(c.body.Bytes(), []byte(`"succeeded":true`)) {
		return fmt.Errorf("a key beside %s is missing", keyName(key))
	}
	return err
}
