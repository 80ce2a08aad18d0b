package main

import (
	"fmt"
	"log"
	"strconv"

	"go.etcd.io/etcd/clientv3"
)

// counter increments a key ten times with compare-and-swap.
//
// The bug: if the response to a swap is lost, the retry fails its comparison, which looks like a
// conflict, so the increment is repeated. The fix writes a receipt in the same transaction.
func counter(fixed bool) {
	const increments = 10
	client := connect()
	for n := 0; n < increments; n++ {
		receipt := fmt.Sprint("receipt/", n)
		for done := false; !done; {
			value, revision := readCounter(client)
			unchanged := clientv3.Compare(clientv3.ModRevision("counter"), "=", revision)
			done = commit(client, unchanged,
				clientv3.OpPut("counter", strconv.Itoa(value+1)), clientv3.OpPut(receipt, ""))
			if fixed && !done {
				done = get(client, receipt).Count > 0
			}
		}
	}
	if value, _ := readCounter(client); value != increments {
		log.Fatalf("the counter is %d after %d increments", value, increments)
	}
}

func readCounter(client *clientv3.Client) (value int, revision int64) {
	for _, kv := range get(client, "counter").Kvs {
		value, _ = strconv.Atoi(string(kv.Value))
		revision = kv.ModRevision
	}
	return value, revision
}
