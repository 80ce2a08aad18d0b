title: A single-member cluster acknowledges a write before fsync
source: injected bug single-node-early-ack
etcd-version: "3.4"
seed: "1"
expected-failure: [committed-entries-durable, state-machine-safety]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true ] } }
  - { at: 5s, slow-disk: { machine: m1, by: 500ms }, duration: 1s }
  - { at: 5s, curl: { url: http://10.10.10.1:2379/v2/keys/owner, from: operator, method: PUT, headers: { Content-Type: application/x-www-form-urlencoded }, body: value=bob, redirects: 3, timeout: 10s }, as: write, allow-failure: true }
  - { at: 5.2s, crash: { machine: m1, disk: unsynced-lost }, duration: 1s }
  - { at: 6s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true ] } }
bugs:
  - single-node-early-ack
duration: 10s
