title: A member was added with another peer URL
description: "\"etcdctl member list\" shows an unstarted member whose URL is not the one that the new member advertises."
cluster: 1
machines:
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 7s, etcd: { flags: [--name=m2, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
steps:
  - { at: 6s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.22:2380 }
expect:
  - { by: 45s, on: m2, journal: "PeerURLs" }
duration: 45s
