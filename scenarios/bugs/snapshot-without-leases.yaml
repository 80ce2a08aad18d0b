title: Restoring a snapshot restores the keys but not their leases
source: injected bug snapshot-without-leases
etcd-version: "3.4"
seed: "1"
expected-failure: [state-machine-safety, raft-promises-kept]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true, --snapshot-count=5 ] } }
  - { at: 5s, etcdctl: lease grant 60 }
  - { at: 5.1s, etcdctl: put owner bob }
  - { at: 5.2s, etcdctl: put owner carol }
  - { at: 5.3s, etcdctl: put owner alice }
  - { at: 6s, kill: m1 }
  - { at: 6s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true, --snapshot-count=5 ] } }
bugs:
  - snapshot-without-leases
duration: 8s
