title: Transactions compare before they are applied, so two clients acquire one lock
source: injected bug txn-compare-before-apply
etcd-version: "3.4"
seed: "1"
expected-failure: [linearizable, kv-matches-model]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true ] } }
  - { at: 5s, slow-disk: { machine: m1, by: 300ms }, duration: 1s }
  - { at: 5s, etcdctl: { run: txn, from: operator, to: m1, input: "create(\"lock\") = \"0\"\n\nput lock bob\n\nget lock\n\n" } }
  - { at: 5s, etcdctl: { run: txn, from: operator, to: m1, input: "create(\"lock\") = \"0\"\n\nput lock carol\n\nget lock\n\n" } }
bugs:
  - txn-compare-before-apply
expect:
  - { at: 7.999s, linearizable: true }
duration: 8s
