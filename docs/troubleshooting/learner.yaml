title: A learner was never promoted
description: "The last column of \"etcdctl member list\" is true for that member."
etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
steps:
  - { at: 0s, start: { machine: m1, env: &listen { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=m1, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=m1=http://10.0.0.1:2380"] } }
  - { at: 6s, etcdctl: { run: "member add m2 --peer-urls=http://10.0.0.2:2380 --learner", from: m1 } }
  - { at: 7s, start: { machine: m2, env: *listen, flags: [--name=m2, --initial-advertise-peer-urls=http://10.0.0.2:2380, --advertise-client-urls=http://10.0.0.2:2379, "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380", --initial-cluster-state=existing] } }
  - { at: 10s, etcdctl: { run: "put a 1", from: m2 }, as: write }
expect:
  - { at: 17s, response: write, exit-code: 1, output: { contains: "rpc not supported for learner" } }
duration: 17s
