title: Restore a snapshot
description: A bad write is rolled back by restoring an earlier snapshot on all three members.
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
  - { at: 8s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 10s, etcdctl: { run: put orders 0, from: m1 } }
  # The steps from 20s on are the commands of restore-snapshot.md.
  - { at: 20s, kill: { machine: m1, signal: SIGTERM } }
  - { at: 22s, move-dir: { machine: m1, path: /var/lib/etcd, new-path: /var/lib/etcd.old } }
  - { at: 23s, kill: { machine: m2, signal: SIGTERM } }
  - { at: 25s, move-dir: { machine: m2, path: /var/lib/etcd, new-path: /var/lib/etcd.old } }
  - { at: 26s, kill: { machine: m3, signal: SIGTERM } }
  - { at: 28s, move-dir: { machine: m3, path: /var/lib/etcd, new-path: /var/lib/etcd.old } }
  - { at: 29s, etcdutl: { run: "snapshot restore backup.db --data-dir=/var/lib/etcd --name=m1 --initial-advertise-peer-urls=http://10.0.0.1:2380 --initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380 --initial-cluster-token=restored", from: m1 } }
  - { at: 30s, etcdutl: { run: "snapshot restore backup.db --data-dir=/var/lib/etcd --name=m2 --initial-advertise-peer-urls=http://10.0.0.2:2380 --initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380 --initial-cluster-token=restored", from: m2 } }
  - { at: 31s, etcdutl: { run: "snapshot restore backup.db --data-dir=/var/lib/etcd --name=m3 --initial-advertise-peer-urls=http://10.0.0.3:2380 --initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380 --initial-cluster-token=restored", from: m3 } }
  - { at: 32s, start: { machine: m1, env: *m1 } }
  - { at: 33s, start: { machine: m2, env: *m2 } }
  - { at: 34s, start: { machine: m3, env: *m3 } }
  - { at: 39s, etcdctl: { run: "endpoint health --cluster", from: m1 } }
expect:
  - { at: 40s, healthy: true, members: [m1, m2, m3] }
  - { at: 40s, store: { orders: "42" }, on: m1 }
  - { at: 40s, store: { orders: "42" }, on: m2 }
  - { at: 40s, store: { orders: "42" }, on: m3 }
duration: 40s
