title: A member votes for a candidate whose log is behind its own
source: injected bug short-log-elected, minimized with etcdsim run --shrink
etcd-version: "3.4"
seed: "3"
expected-failure: [committed-entries-durable, raft-promises-kept]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true, --heartbeat-interval=20, --election-timeout=100 ] } }
  - { at: 100ms, start: { machine: m2, program: etcd, env: {}, flags: [ --name=m2, --listen-peer-urls=http://10.10.10.2:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, --listen-client-urls=http://10.10.10.2:2379, --advertise-client-urls=http://10.10.10.2:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true, --heartbeat-interval=20, --election-timeout=100 ] } }
  - { at: 100ms, start: { machine: m3, program: etcd, env: {}, flags: [ --name=m3, --listen-peer-urls=http://10.10.10.3:2380, --initial-advertise-peer-urls=http://10.10.10.3:2380, --listen-client-urls=http://10.10.10.3:2379, --advertise-client-urls=http://10.10.10.3:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true, --heartbeat-interval=20, --election-timeout=100 ] } }
  - { at: 5s, partition: [ [ m1 ], [ m2, m3 ] ], duration: 550ms }
bugs:
  - short-log-elected
duration: 6.1s
