title: Rejoin after a split brain
description: m3 has bootstrapped a cluster of its own and accepted a write. It joins the cluster of m1 and m2.
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
  - { name: m3, private-ipv4: 10.0.0.3, bare: true }
steps:
  - at: 0s
    start:
      machine: m1
      flags: ["--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380"]
      env: &m1
        ETCD_NAME: m1
        ETCD_DATA_DIR: /var/lib/etcd
        ETCD_LISTEN_PEER_URLS: http://10.0.0.1:2380
        ETCD_INITIAL_ADVERTISE_PEER_URLS: http://10.0.0.1:2380
        ETCD_LISTEN_CLIENT_URLS: http://10.0.0.1:2379
        ETCD_ADVERTISE_CLIENT_URLS: http://10.0.0.1:2379
  - at: 0s
    start:
      machine: m2
      flags: ["--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380"]
      env: &m2
        ETCD_NAME: m2
        ETCD_DATA_DIR: /var/lib/etcd
        ETCD_LISTEN_PEER_URLS: http://10.0.0.2:2380
        ETCD_INITIAL_ADVERTISE_PEER_URLS: http://10.0.0.2:2380
        ETCD_LISTEN_CLIENT_URLS: http://10.0.0.2:2379
        ETCD_ADVERTISE_CLIENT_URLS: http://10.0.0.2:2379
  - at: 0s
    start:
      machine: m3
      flags: ["--initial-cluster=m3=http://10.0.0.3:2380"]
      env: &m3
        ETCD_NAME: m3
        ETCD_DATA_DIR: /var/lib/etcd
        ETCD_LISTEN_PEER_URLS: http://10.0.0.3:2380
        ETCD_INITIAL_ADVERTISE_PEER_URLS: http://10.0.0.3:2380
        ETCD_LISTEN_CLIENT_URLS: http://10.0.0.3:2379
        ETCD_ADVERTISE_CLIENT_URLS: http://10.0.0.3:2379
  - { at: 6s, etcdctl: { run: put orders 42, from: m1 } }
  - { at: 7s, etcdctl: { run: put invoices 7, from: m3 } }
  # The steps from 20s on are the commands of rejoin-after-split-brain.md.
  - { at: 20s, etcdctl: { run: "snapshot save kept.db", from: m1 } }
  - { at: 21s, etcdctl: { run: "snapshot save given-up.db", from: m3 } }
  - { at: 22s, etcdctl: { run: "get --prefix ''", from: m3 } }
  - { at: 23s, kill: { machine: m3, signal: SIGTERM } }
  - { at: 25s, move-dir: { machine: m3, path: /var/lib/etcd, new-path: /var/lib/etcd.old } }
  - { at: 26s, etcdctl: { run: "member list", from: m1 } }
  - { at: 27s, etcdctl: { run: "member add m3 --learner --peer-urls=http://10.0.0.3:2380", from: m1 } }
  - { at: 28s, start: { machine: m3, env: *m3, flags: ["--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380", "--initial-cluster-state=existing"] } }
  - { at: 33s, etcdctl: { run: "member promote $m3", from: m1 } }
  - { at: 39s, etcdctl: { run: "put invoices 7", from: m1 } }
  - { at: 40s, etcdctl: { run: "endpoint health --cluster", from: m1 } }
expect:
  - { at: 41s, healthy: true, members: [m1, m2, m3] }
  - { at: 41s, store: { orders: "42", invoices: "7" }, on: m1 }
  - { at: 41s, store: { orders: "42", invoices: "7" }, on: m2 }
  - { at: 41s, store: { orders: "42", invoices: "7" }, on: m3 }
duration: 41s
