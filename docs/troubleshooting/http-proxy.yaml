title: Peers are dialled through an HTTP proxy
description: "etcd has HTTP_PROXY in its environment, and NO_PROXY lacks the peers."
cluster: 1
machines:
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 7s, etcd: { flags: [--name=m2, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing], env: { HTTP_PROXY: "http://proxy:3128" } } }
steps:
  - { at: 6s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2380 }
expect:
  - { by: 25s, on: m2, journal: "cannot fetch cluster info from peer urls" }
duration: 25s
