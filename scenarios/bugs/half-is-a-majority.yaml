title: Half of the members count as a quorum
source: injected bug half-is-a-majority, minimized with etcdsim run --shrink
etcd-version: "3.4"
seed: "1"
expected-failure: [election-safety, raft-quorum]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  - { at: 0s, start: { machine: m2, program: etcd, env: {}, flags: [ --name=m2, --listen-peer-urls=http://10.10.10.2:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, --listen-client-urls=http://10.10.10.2:2379, --advertise-client-urls=http://10.10.10.2:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true ] } }
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true ] } }
  - { at: 200ms, start: { machine: m3, program: etcd, env: {}, flags: [ --name=m3, --listen-peer-urls=http://10.10.10.3:2380, --initial-advertise-peer-urls=http://10.10.10.3:2380, --listen-client-urls=http://10.10.10.3:2379, --advertise-client-urls=http://10.10.10.3:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true ] } }
  - { at: 6s, partition: [ [ m1 ], [ m2 ], [ m3 ] ], duration: 5s }
bugs:
  - half-is-a-majority
duration: 16s
