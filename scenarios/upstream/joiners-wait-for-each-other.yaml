title: Two members that join at the same moment wait for each other's version
etcd-version: "3.5"
expected-failure: joiners-wait-for-each-other
cluster: 3
machines:
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
  - { name: m5, private-ipv4: 10.10.10.5, bare: true }
steps:
  # etcd accepts a second addition only if the member that has not started is a learner.
  - { at: 12s, etcdctl: { run: member add m4 --learner --peer-urls=http://10.10.10.4:2380, to: m1 } }
  - { at: 13s, etcdctl: { run: member add m5 --peer-urls=http://10.10.10.5:2380, to: m1 } }
  # Both ask m1 for the members first. While they wait for it, both have opened their ports.
  - { at: 13.9s, pause: m1, duration: 500ms }
  - at: 14s
    start:
      machine: m4
      env: &cluster
        ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380,m5=http://10.10.10.5:2380
        ETCD_INITIAL_CLUSTER_STATE: existing
      flags: [--name, m4, --listen-peer-urls, &p4 "http://10.10.10.4:2380", --initial-advertise-peer-urls, *p4, --listen-client-urls, &c4 "http://10.10.10.4:2379", --advertise-client-urls, *c4]
  - at: 14s
    start:
      machine: m5
      env: *cluster
      flags: [--name, m5, --listen-peer-urls, &p5 "http://10.10.10.5:2380", --initial-advertise-peer-urls, *p5, --listen-client-urls, &c5 "http://10.10.10.5:2379", --advertise-client-urls, *c5]
  # A healthy cluster has no learner. The promotion succeeds only if m4 has started.
  - { at: 40s, etcdctl: { run: member promote $m4, to: m1 }, allow-failure: true }
expect:
  - { at: 45s, healthy: true }
duration: 45s
