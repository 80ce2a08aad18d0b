title: The only member adds a learner at an address that no machine has
allow-etcd-failure: true
cluster: 1
steps:
  - { at: 8s, etcdctl: "member add m9 --learner --peer-urls=http://10.10.10.9:2380" }
  - { at: 10s, audit: true }
duration: 20s
