title: A v2 watch with waitIndex skips past events
source: injected bug watch-gap
etcd-version: "3.4"
seed: "1"
expected-failure: v2-watch-reliable
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true ] } }
  - { at: 5s, curl: { url: http://10.10.10.1:2379/v2/keys/watched/a, from: operator, method: PUT, headers: { Content-Type: application/x-www-form-urlencoded }, body: value=2, redirects: 3, timeout: 10s }, as: second }
  - { at: 6s, curl: { url: http://10.10.10.1:2379/v2/keys/watched?wait=true&recursive=true&waitIndex=4, from: operator, method: GET, redirects: 3, timeout: 10s }, as: wait, allow-failure: true }
bugs:
  - watch-gap
duration: 7s
