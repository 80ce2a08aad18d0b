title: The leader is defragmented, and a lease expires although it is renewed
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 6s, slow-disk: { machine: m1, by: 15s, file: defrag } }
  - { at: 6s, etcdctl: { run: lease grant 5, to: m2 }, as: first }
  - { at: 7s, etcdctl: { run: put owner alice --lease=$first, to: m2 } }
  - { at: 7s, etcdctl: { run: lease keep-alive $first, to: m2 }, allow-failure: true }
  - { at: 8s, etcdctl: { run: defrag --command-timeout=1m, to: m1 } }
  - { at: 9s, etcdctl: { run: put invoices 7, to: m2 } }
  # Fix: move the leadership away before the next defragmentation.
  - { at: 25s, etcdctl: { run: lease grant 5, to: m2 }, as: second }
  - { at: 26s, etcdctl: { run: put owner bob --lease=$second, to: m2 } }
  - { at: 26s, etcdctl: { run: lease keep-alive $second, to: m2 } }
  - { at: 27s, etcdctl: move-leader $m3 }
  - { at: 28s, etcdctl: { run: defrag --command-timeout=1m, to: m1 } }
  - { at: 29s, etcdctl: { run: put invoices 8, to: m2 } }
expect:
  - { at: 20s, leader: m1, on: m2, store: { owner: null } }
  - { at: 46s, healthy: true, on: m1, store: { orders: "42", owner: bob } }
duration: 46s
