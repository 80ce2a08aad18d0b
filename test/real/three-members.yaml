title: A statically bootstrapped three-member etcd 3.4 cluster
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  - at: 0s
    start:
      machine: m1
      env: &cluster
        ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
        ETCD_ENABLE_V2: "true"
      flags: [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 0s
    start:
      machine: m2
      env: *cluster
      flags: [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 0s
    start:
      machine: m3
      env: *cluster
      flags: [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
expect:
  - { by: 10s, members: [m1, m2, m3], on: m1 }
duration: 20s
