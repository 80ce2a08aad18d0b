package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// mirror keeps a copy of the keys that another client creates, by listing and then watching them.
//
// The bug: after a compaction, the watch continues at the oldest revision that is left, and so
// skips keys. The fix lists them again.
func mirror(fixed bool) {
	const items = 20
	watcher, copied := connect(), map[string]bool{}
	list := func() (next int64) {
		response := get(watcher, "item/", clientv3.WithPrefix())
		for _, kv := range response.Kvs {
			copied[string(kv.Key)] = true
		}
		return response.Header.Revision + 1
	}
	item := func(n int) string { return fmt.Sprint("item/", n) }

	next := list()
	go func() {
		writer := connect()
		for n := 1; n <= items; n++ {
			time.Sleep(50 * time.Millisecond)
			commit(writer, absent(item(n)), clientv3.OpPut(item(n), ""))
		}
	}()
	for !copied[item(items)] {
		ctx, cancel := context.WithCancel(context.Background())
		for response := range watcher.Watch(ctx, "item/", clientv3.WithPrefix(), clientv3.WithRev(next)) {
			for _, event := range response.Events {
				copied[string(event.Kv.Key)], next = true, event.Kv.ModRevision+1
			}
			if response.CompactRevision != 0 {
				next = response.CompactRevision
				if fixed {
					next = list()
				}
			}
			if copied[item(items)] {
				break
			}
		}
		cancel()
	}
	if len(copied) != items {
		log.Fatalf("the mirror has %d of %d keys", len(copied), items)
	}
}
