title: Members expire keys by their local clocks, so their stores diverge
source: injected bug ttl-uses-local-clock
etcd-version: "3.4"
seed: "1"
expected-failure: [state-machine-safety, ttl-never-early]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  - { at: 0s, start: { machine: m3, program: etcd, env: {}, flags: [ --name=m3, --listen-peer-urls=http://10.10.10.3:2380, --initial-advertise-peer-urls=http://10.10.10.3:2380, --listen-client-urls=http://10.10.10.3:2379, --advertise-client-urls=http://10.10.10.3:2379, --initial-cluster=m3=http://10.10.10.3:2380, --enable-v2=true, --pre-vote=true ] } }
  - { at: 3s, curl: { url: http://10.10.10.3:2379/v2/keys/lock?prevExist=false, from: operator, method: PUT, headers: { Content-Type: application/x-www-form-urlencoded }, body: value=c2&ttl=4, redirects: 3, timeout: 10s }, as: c2-1 }
  - { at: 5s, stop: m3, duration: 4.071s }
  - { at: 9s, start: { machine: m3, program: etcd, env: {}, flags: [ --name=m3, --listen-peer-urls=http://10.10.10.3:2380, --initial-advertise-peer-urls=http://10.10.10.3:2380, --listen-client-urls=http://10.10.10.3:2379, --advertise-client-urls=http://10.10.10.3:2379, --initial-cluster=m3=http://10.10.10.3:2380, --enable-v2=true, --pre-vote=true ] } }
bugs:
  - ttl-uses-local-clock
duration: 11s
