title: The applied index is persisted before the data it covers
source: injected bug applied-index-ahead
etcd-version: "3.4"
seed: "1"
expected-failure: [state-machine-safety, raft-promises-kept]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true, --snapshot-count=5 ] } }
  - { at: 4.8s, curl: { url: http://10.10.10.1:2379/v2/keys/k8, from: operator, method: PUT, headers: { Content-Type: application/x-www-form-urlencoded }, body: value=8, redirects: 3, timeout: 10s }, as: write-8 }
  - { at: 5s, curl: { url: http://10.10.10.1:2379/v2/keys/k9, from: operator, method: PUT, headers: { Content-Type: application/x-www-form-urlencoded }, body: value=9, redirects: 3, timeout: 10s }, as: write-9 }
  - { at: 5s, curl: { url: http://10.10.10.1:2379/v2/keys/k10, from: operator, method: PUT, headers: { Content-Type: application/x-www-form-urlencoded }, body: value=10, redirects: 3, timeout: 10s }, as: write-10 }
  - { at: 5s, curl: { url: http://10.10.10.1:2379/v2/keys/k11, from: operator, method: PUT, headers: { Content-Type: application/x-www-form-urlencoded }, body: value=11, redirects: 3, timeout: 10s }, as: write-11 }
  - { at: 6s, kill: m1 }
  - { at: 6s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true, --snapshot-count=5 ] } }
bugs:
  - applied-index-ahead
duration: 8s
