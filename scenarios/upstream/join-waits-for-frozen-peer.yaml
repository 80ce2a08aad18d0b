title: A new member cannot start while one of the other members is frozen
etcd-version: "3.5"
expected-failure: join-waits-for-frozen-peer
cluster: 3
machines:
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
steps:
  - { at: 10s, etcdctl: move-leader $m1 }
  - { at: 12s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, to: m1 } }
  - { at: 13s, pause: m3, duration: forever }
  - at: 14s
    start:
      machine: m4
      env:
        ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380
        ETCD_INITIAL_CLUSTER_STATE: existing
      flags: [--name, m4, --listen-peer-urls, &p4 "http://10.10.10.4:2380", --initial-advertise-peer-urls, *p4, --listen-client-urls, &c4 "http://10.10.10.4:2379", --advertise-client-urls, *c4]
expect:
  # With m4, three of the four members would be a majority.
  - { at: 55s, leader: any }
duration: 55s
