title: Two membership changes are in progress at the same time
source: injected bug two-changes-at-once
etcd-version: "3.4"
seed: "1"
expected-failure: [committed-entries-durable, one-change-at-a-time, state-machine-safety]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" ] } }
  - { at: 0s, start: { machine: m2, program: etcd, env: {}, flags: [ --name=m2, --listen-peer-urls=http://10.10.10.2:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, --listen-client-urls=http://10.10.10.2:2379, --advertise-client-urls=http://10.10.10.2:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" ] } }
  - { at: 0s, start: { machine: m3, program: etcd, env: {}, flags: [ --name=m3, --listen-peer-urls=http://10.10.10.3:2380, --initial-advertise-peer-urls=http://10.10.10.3:2380, --listen-client-urls=http://10.10.10.3:2379, --advertise-client-urls=http://10.10.10.3:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" ] } }
  - { at: 8s, slow-disk: { machine: m2, by: 300ms } }
  - { at: 8s, slow-disk: { machine: m3, by: 300ms } }
  - { at: 8s, etcdctl: { run: member remove $m2, to: m1 } }
  - { at: 8s, etcdctl: { run: member remove $m3, to: m1 }, allow-failure: true }
  - { at: 8.1s, hold: { from: m1, to: "*" } }
  - { at: 9s, etcdctl: put owner bob, allow-failure: true }
bugs:
  - two-changes-at-once
duration: 12s
