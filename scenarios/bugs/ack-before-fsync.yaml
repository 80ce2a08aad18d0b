title: A follower acknowledges log entries before fsync
source: injected bug ack-before-fsync, minimized with etcdsim run --shrink
etcd-version: "3.4"
seed: "1"
expected-failure: [exit, event, raft-promises-kept]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  - { at: 0s, start: { machine: m2, program: etcd, env: {}, flags: [ --name=m2, --listen-peer-urls=http://10.10.10.2:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, --listen-client-urls=http://10.10.10.2:2379, --advertise-client-urls=http://10.10.10.2:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true ] } }
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true ] } }
  - { at: 200ms, start: { machine: m3, program: etcd, env: {}, flags: [ --name=m3, --listen-peer-urls=http://10.10.10.3:2380, --initial-advertise-peer-urls=http://10.10.10.3:2380, --listen-client-urls=http://10.10.10.3:2379, --advertise-client-urls=http://10.10.10.3:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true ] } }
  - { at: 6s, slow-disk: { machine: m1, by: 800ms }, duration: 2s }
  - { at: 6s, curl: { url: http://10.10.10.2:2379/v2/keys/owner, from: operator, method: PUT, headers: { Content-Type: application/x-www-form-urlencoded }, body: value=bob, redirects: 3, timeout: 10s }, as: write }
  - { at: 6.2s, crash: { machine: m1, disk: unsynced-lost }, duration: 300ms }
  - { at: 7s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --enable-v2=true ] } }
bugs:
  - ack-before-fsync
expect:
  - { at: 11.999s, event: { kind: process.exited, program: etcd, code: 2 }, count: 0 }
duration: 12s
