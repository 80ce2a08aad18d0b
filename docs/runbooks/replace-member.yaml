title: Replace a member
description: m3 gives up its data directory and joins again as a new member.
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
  - { name: m3, private-ipv4: 10.0.0.3, bare: true }
steps:
  - at: 0s
    start:
      machine: m1
      flags: ["--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380"]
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
      flags: ["--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380"]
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
      flags: ["--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380"]
      env: &m3
        ETCD_NAME: m3
        ETCD_DATA_DIR: /var/lib/etcd
        ETCD_LISTEN_PEER_URLS: http://10.0.0.3:2380
        ETCD_INITIAL_ADVERTISE_PEER_URLS: http://10.0.0.3:2380
        ETCD_LISTEN_CLIENT_URLS: http://10.0.0.3:2379
        ETCD_ADVERTISE_CLIENT_URLS: http://10.0.0.3:2379
  - { at: 6s, etcdctl: { run: put orders 42, from: m1 } }
  # The steps from 20s on are the commands of replace-member.md.
  - { at: 20s, etcdctl: { run: "snapshot save backup.db", from: m1 } }
  - { at: 21s, kill: { machine: m3, signal: SIGTERM } }
  - { at: 23s, move-dir: { machine: m3, path: /var/lib/etcd, new-path: /var/lib/etcd.old } }
  - { at: 24s, etcdctl: { run: "member list", from: m1 } }
  - { at: 25s, etcdctl: { run: "member remove $m3", from: m1 } }
  - { at: 31s, etcdctl: { run: "member add m3 --learner --peer-urls=http://10.0.0.3:2380", from: m1 } }
  - { at: 32s, start: { machine: m3, env: *m3, flags: ["--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380", "--initial-cluster-state=existing"] } }
  - { at: 37s, etcdctl: { run: "member promote $m3", from: m1 } }
  - { at: 43s, etcdctl: { run: "endpoint health --cluster", from: m1 } }
expect:
  - { at: 44s, healthy: true, members: [m1, m2, m3] }
  - { at: 44s, store: { orders: "42" }, on: m1 }
  - { at: 44s, store: { orders: "42" }, on: m2 }
  - { at: 44s, store: { orders: "42" }, on: m3 }
duration: 44s
