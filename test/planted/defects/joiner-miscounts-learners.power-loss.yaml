title: A learner joins peers that have applied its addition again after a power loss
etcd-version: "3.5"
allow-etcd-failure: true
cluster: { size: 2, spares: 1 }
steps:
  - { at: 8s, etcdctl: "member add m3 --learner --peer-urls=http://10.10.10.3:2380" }
  - { at: 10s, crash: [m1, m2], duration: 2s }
  - { at: 20s, boot: { machine: m3, flags: [--initial-cluster-state=existing, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380"] } }
duration: 26s
