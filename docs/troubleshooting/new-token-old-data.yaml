title: A machine that still has data ignores a new discovery token
etcd-version: "3.6"
discovery: { token: prod, tokens: [fresh] }
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 8s, crash: [m1, m2, m3] }
  - { at: 9s, wipe: [m2, m3] }
  - { at: 10s, boot: { machine: [m1, m2, m3], flags: [--discovery-token=fresh] } }
  # Fix: give up the old cluster, and start m1 with an empty directory too.
  - { at: 16s, crash: m1 }
  - { at: 17s, move-dir: { machine: m1, path: m1.etcd, new-path: m1.old } }
  - { at: 18s, boot: m1 }
  - { at: 26s, etcdctl: put orders 42 }
expect:
  - { by: 15s, journal: { contains: discovery token is ignored }, on: m1 }
  - { at: 15s, leader: none }
  - { at: 28s, healthy: true, on: m1, store: { orders: "42" } }
duration: 28s
