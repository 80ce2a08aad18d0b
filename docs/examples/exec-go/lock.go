package main

import (
	"context"
	"fmt"
	"log"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

// lock has two workers append entries to a list, under a mutex with the default TTL of 60 s.
//
// The bug: a worker that has lost its lease still writes, and overwrites its rival's entry. The fix
// is fencing: the write succeeds only while the worker owns the mutex.
func lock(fixed bool) {
	const entries = 4
	var workers sync.WaitGroup
	for _, name := range []string{"a", "b"} {
		workers.Add(1)
		go func(name string) {
			defer workers.Done()
			client := connect()
			for n := 0; n < entries; n++ {
				receipt := fmt.Sprint("receipt/", name, n)
				for get(client, receipt).Count == 0 {
					tryAppend(client, name, receipt, fixed)
				}
			}
		}(name)
	}
	workers.Wait()
	if list := readList(connect()); len(list) != 2*entries {
		log.Fatalf("the list is %q after %d appends", list, 2*entries)
	}
}

func tryAppend(client *clientv3.Client, entry, receipt string, fixed bool) {
	lease := retry(func(ctx context.Context) (*clientv3.LeaseGrantResponse, error) {
		return client.Grant(ctx, 60)
	}).ID
	// Revoking the lease also unlocks the mutex.
	defer retry(func(ctx context.Context) (*clientv3.LeaseTimeToLiveResponse, error) {
		client.Revoke(ctx, lease)
		left, err := client.TimeToLive(ctx, lease)
		if err == nil && left.TTL >= 0 {
			err = fmt.Errorf("the lease still exists")
		}
		return left, err
	})
	session, err := concurrency.NewSession(client, concurrency.WithLease(lease))
	if err != nil {
		return
	}
	defer session.Orphan()
	mutex := concurrency.NewMutex(session, "mutex")
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if mutex.Lock(ctx) != nil {
		return
	}

	list := readList(client) + entry
	time.Sleep(200 * time.Millisecond)
	conditions := []clientv3.Cmp{absent(receipt)}
	if fixed {
		conditions = append(conditions, mutex.IsOwner())
	}
	client.Txn(ctx).If(conditions...).Then(clientv3.OpPut("list", list), clientv3.OpPut(receipt, "")).Commit()
}

func readList(client *clientv3.Client) string {
	for _, kv := range get(client, "list").Kvs {
		return string(kv.Value)
	}
	return ""
}
