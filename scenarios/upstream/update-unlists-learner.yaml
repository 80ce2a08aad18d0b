title: A learner is listed as a voter after its peer URL is updated
etcd-version: "3.5"
expected-failure: update-unlists-learner
cluster: { size: 1, spares: 1 }
steps:
  - { at: 6s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2380 }
  - { at: 7s, etcdctl: member update $m2 --peer-urls=http://10.10.10.2:2381 }
expect:
  - { at: 8s, healthy: false } # m2 is a member, but never starts.
duration: 8s
