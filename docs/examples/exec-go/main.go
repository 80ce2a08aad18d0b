// Three programs for `etcdsim exec`, each with a bug beside its correction. Each checks its own
// result, and exits with status 1 if that is wrong.
//
// Usage: exec-go counter|mirror|lock [fixed]
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
)

func main() {
	log.SetFlags(0)
	programs := map[string]func(fixed bool){"counter": counter, "mirror": mirror, "lock": lock}
	if len(os.Args) < 2 || programs[os.Args[1]] == nil {
		log.Fatal("usage: exec-go counter|mirror|lock [fixed]")
	}
	programs[os.Args[1]](len(os.Args) > 2 && os.Args[2] == "fixed")
}

func connect() *clientv3.Client {
	endpoints := strings.Split(os.Getenv("ETCD_ENDPOINTS"), ",")
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints})
	if err != nil {
		log.Fatal(err)
	}
	return client
}

// retry repeats a call until it succeeds. A call that has failed may still have taken effect.
func retry[T any](call func(context.Context) (T, error)) T {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		result, err := call(ctx)
		cancel()
		if err == nil {
			return result
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func get(client *clientv3.Client, key string, options ...clientv3.OpOption) *clientv3.GetResponse {
	return retry(func(ctx context.Context) (*clientv3.GetResponse, error) {
		return client.Get(ctx, key, options...)
	})
}

// commit applies the operations if the condition holds, and returns whether its last attempt did.
func commit(client *clientv3.Client, condition clientv3.Cmp, operations ...clientv3.Op) bool {
	return retry(func(ctx context.Context) (*clientv3.TxnResponse, error) {
		return client.Txn(ctx).If(condition).Then(operations...).Commit()
	}).Succeeded
}

func absent(key string) clientv3.Cmp { return clientv3.Compare(clientv3.Version(key), "=", 0) }
