// Load for the interop tests and for `npm run bench -- serve`, sent with etcd's own client.
//
// Usage: go-load ENDPOINT WORKLOAD COUNT. It exits with status 1 at the first error.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

const (
	keys     = 1000
	inFlight = 64
	watchers = 100
)

var (
	client *clientv3.Client
	ctx    = context.Background()
)

var workloads = map[string]func(count int){
	"put": func(count int) { parallel(count, inFlight, func(n int) { put(key(n), value(n)) }) },
	"get": func(count int) {
		parallel(count, inFlight, func(n int) { expect(len(must(client.Get(ctx, key(n))).Kvs), 1) })
	},
	"range": func(count int) {
		parallel(count, 4, func(int) {
			expect(len(must(client.Get(ctx, "key/", clientv3.WithPrefix())).Kvs), keys)
		})
	},
	"put-large": func(count int) {
		large := strings.Repeat("v", 100_000)
		parallel(count, 4, func(int) { put("large", large) })
	},
	"put-compact": func(count int) {
		parallel(count, inFlight, func(n int) {
			if revision := put(key(n), value(n)); n%10_000 == 0 {
				must(client.Compact(ctx, revision))
			}
		})
	},
	"watch":   watch,
	"cancel":  cancelStreams,
	"history": watchHistory,
}

// watch delivers count events in total to 100 watchers of one key.
func watch(count int) {
	var done sync.WaitGroup
	for n := 0; n < watchers; n++ {
		changes := client.Watch(ctx, "watched", clientv3.WithCreatedNotify())
		<-changes
		done.Add(1)
		go func() {
			defer done.Done()
			receive(changes, count/watchers)
		}()
	}
	parallel(count/watchers, 4, func(n int) { put("watched", value(n)) })
	done.Wait()
}

// watchHistory writes count values of 1 MB, then watches them from the first.
func watchHistory(count int) {
	first := put("history", "")
	parallel(count, 1, func(int) { put("history", strings.Repeat("v", 1_000_000)) })
	receive(client.Watch(ctx, "history", clientv3.WithRev(first+1)), count)
}

// cancelStreams opens and cancels count watch streams on one connection.
func cancelStreams(count int) {
	watches := pb.NewWatchClient(client.ActiveConnection())
	create := &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("a")}}
	parallel(count, 50, func(int) {
		streamCtx, cancel := context.WithCancel(ctx)
		defer cancel()
		stream := must(watches.Watch(streamCtx))
		must(0, stream.Send(&pb.WatchRequest{RequestUnion: create}))
		must(stream.Recv())
	})
}

func receive(changes clientv3.WatchChan, count int) {
	received := 0
	for response := range changes {
		if received += len(must(response, response.Err()).Events); received >= count {
			break
		}
	}
	expect(received, count)
}

func key(n int) string { return fmt.Sprintf("key/%04d", n%keys) }

// value returns 256 bytes. They differ from put to put, so that no cache flatters the server.
func value(n int) string { return fmt.Sprintf("%0256d", n) }

func put(key, value string) int64 { return must(client.Put(ctx, key, value)).Header.Revision }

func parallel(count, workers int, call func(n int)) {
	var next atomic.Int64
	var done sync.WaitGroup
	for worker := 0; worker < workers; worker++ {
		done.Add(1)
		go func() {
			defer done.Done()
			for n := int(next.Add(1)); n <= count; n = int(next.Add(1)) {
				call(n)
			}
		}()
	}
	done.Wait()
}

func expect(received, expected int) {
	if received != expected {
		log.Fatalf("expected %d results, received %d", expected, received)
	}
}

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func main() {
	time.AfterFunc(10*time.Minute, func() { log.Fatal("timed out") })
	client = must(clientv3.New(clientv3.Config{Endpoints: []string{os.Args[1]}}))
	workloads[os.Args[2]](must(strconv.Atoi(os.Args[3])))
}
