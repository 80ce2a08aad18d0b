title: The member through which a client renews its lease loses power
etcd-version: "3.5"
cluster: 3
hosts: [app]
steps:
  - { at: 5s, etcdctl: lease grant 10, as: first }
  - { at: 6s, etcdctl: put owner alice --lease=$first }
  - { at: 6s, etcdctl: { run: lease keep-alive $first, from: app, to: m3 }, allow-failure: true }
  - { at: 8s, crash: m3, duration: 20s }
  - { at: 26s, etcdctl: { run: get owner, to: m1 }, as: lost }
  # Fix: every endpoint, and a TTL that leaves etcdctl the 6 s after a renewal in which it notices a dead one.
  - { at: 35s, etcdctl: lease grant 40, as: second }
  - { at: 36s, etcdctl: put owner alice --lease=$second }
  - { at: 36s, etcdctl: { run: lease keep-alive $second, from: app, to: [m1, m2, m3] } }
  - { at: 38s, crash: m2, duration: 50s }
expect:
  - { at: 27s, response: lost, output: "" }
  - { by: 37s, since: 36s, event: { kind: http.requested, machine: app, to: m2 } }
  - { at: 100s, healthy: true, on: m1, store: { owner: alice } }
duration: 100s
