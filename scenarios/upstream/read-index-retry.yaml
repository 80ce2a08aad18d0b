title: A late heartbeat response confirms a retried ReadIndex, and a newer read with it
etcd-version: "3.4"
expected-failure: read-index-retry
cluster: 3
steps:
  - { at: 8s, etcdctl: { run: put k old, to: m1 } }
  - { at: 8.5s, etcdctl: move-leader $m1 }
  # m3 confirms the read of m2. m2 answers the same heartbeat late, and retries its read.
  - { at: 10s, delay: { from: m1, to: m2, by: 700ms }, duration: 1s }
  - { at: 10.01s, etcdctl: { run: get k, to: m2 }, allow-failure: true }
  - { at: 10.1s, delay: { from: m2, to: m1, by: 3.2s } }
  - { at: 10.1s, partition-oneway: { from: m3, to: m1 } }
  - { at: 10.1s, pause: m1, duration: 3.4s }
  # m1 has been replaced. It queues this read, then the retry, and then gets the late response.
  - { at: 13.4s, etcdctl: { run: put k new, to: m3 } }
  - { at: 13.55s, etcdctl: { run: get k, to: m1 }, allow-failure: true }
duration: 20s
