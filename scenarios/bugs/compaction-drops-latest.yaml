title: Compaction discards the latest revision of a key
source: injected bug compaction-drops-latest
etcd-version: "3.4"
seed: "1"
expected-failure: [linearizable, kv-matches-model]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true ] } }
  - { at: 5s, etcdctl: { run: put owner bob, from: operator, to: m1 } }
  - { at: 6s, etcdctl: compaction 2 }
  - { at: 7s, etcdctl: { run: get owner, from: operator, to: m1 } }
bugs:
  - compaction-drops-latest
expect:
  - { at: 7.999s, linearizable: true }
duration: 8s
