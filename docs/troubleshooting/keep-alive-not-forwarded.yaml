title: A follower cannot dial the leader, so it cannot forward a keep-alive
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 6s, etcdctl: lease grant 60, as: lease }
  # The Raft streams are already open, so the rule does not affect them.
  - { at: 7s, firewall: { from: m3, to: m1, port: 2380, action: reject }, as: rule }
  - { at: 8s, etcdctl: { run: put owner alice --lease=$lease, to: m3 } }
  - { at: 9s, etcdctl: { run: lease keep-alive --once $lease, to: m3, timeout: 10s }, as: refused }
  # Fix: open the peer port in both directions.
  - { at: 21s, heal: rule }
  - { at: 22s, etcdctl: { run: lease keep-alive --once $lease, to: m3 } }
expect:
  - { at: 20s, response: refused, output: { contains: "etcdserver: request timed out" } }
  - { at: 25s, healthy: true, on: m3, store: { orders: "42", owner: alice } }
duration: 25s
