title: A v2 key expires early because the leader's clock jumps ahead
etcd-version: "3.5"
cluster: { size: 1, flags: [--enable-v2] }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, put: { key: /owner, value: alice, ttl: 60, api: v2 } }
  - { at: 5s, clock-skew: { machine: m1, by: 2m }, as: jump }
  # Fix: correct the clock, and write the key again.
  - { at: 8s, heal: jump }
  - { at: 9s, put: { key: /owner, value: alice, ttl: 60, api: v2 } }
expect:
  - { by: 7s, event: { kind: store.expired, key: /owner } }
  - { at: 15s, healthy: true, on: m1, store: { orders: "42", /owner: alice } }
duration: 15s
