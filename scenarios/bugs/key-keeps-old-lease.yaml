title: A key attached to a new lease is still deleted with its old lease
source: injected bug key-keeps-old-lease
etcd-version: "3.4"
seed: "1"
expected-failure: lease-matches-model
start: 2014-08-10T00:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, program: etcd, env: {}, flags: [ --name=m1, --listen-peer-urls=http://10.10.10.1:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --listen-client-urls=http://10.10.10.1:2379, --advertise-client-urls=http://10.10.10.1:2379, --initial-cluster=m1=http://10.10.10.1:2380, --enable-v2=true ] } }
  - { at: 5s, etcdctl: lease grant 60, as: first }
  - { at: 5.1s, etcdctl: lease grant 60, as: second }
  - { at: 5.2s, etcdctl: put owner bob --lease=$first }
  - { at: 5.3s, etcdctl: put owner bob --lease=$second }
  - { at: 6s, etcdctl: lease revoke $second }
bugs:
  - key-keeps-old-lease
duration: 8s
