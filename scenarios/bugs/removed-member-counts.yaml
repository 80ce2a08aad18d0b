title: A removed member still counts towards the quorum size
source: injected bug removed-member-counts
etcd-version: "3.4"
seed: "1"
expected-failure: [voters-match-log, response]
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380", --enable-v2=true, --strict-reconfig-check=false ] } }
  - { at: 0s, start: { machine: m2, program: etcd, env: {}, flags: [ --name=m2, --listen-peer-urls=http://10.10.10.2:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, --listen-client-urls=http://10.10.10.2:2379, --advertise-client-urls=http://10.10.10.2:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380", --enable-v2=true, --strict-reconfig-check=false ] } }
  - { at: 0s, start: { machine: m3, program: etcd, env: {}, flags: [ --name=m3, --listen-peer-urls=http://10.10.10.3:2380, --initial-advertise-peer-urls=http://10.10.10.3:2380, --listen-client-urls=http://10.10.10.3:2379, --advertise-client-urls=http://10.10.10.3:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380", --enable-v2=true, --strict-reconfig-check=false ] } }
  - { at: 0s, start: { machine: m4, program: etcd, env: {}, flags: [ --name=m4, --listen-peer-urls=http://10.10.10.4:2380, --initial-advertise-peer-urls=http://10.10.10.4:2380, --listen-client-urls=http://10.10.10.4:2379, --advertise-client-urls=http://10.10.10.4:2379, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380", --enable-v2=true, --strict-reconfig-check=false ] } }
  - { at: 7s, remove-member: m4 }
  - { at: 9s, kill: m3 }
  - { at: 13s, curl: { url: http://10.10.10.1:2379/v2/keys/owner, from: operator, method: PUT, headers: { Content-Type: application/x-www-form-urlencoded }, body: value=bob, redirects: 3, timeout: 10s }, as: write }
bugs:
  - removed-member-counts
expect:
  - { at: 22.999s, response: write, status: 201 }
duration: 23s
