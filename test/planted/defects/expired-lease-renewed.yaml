title: A keep-alive arrives while the revocation of its lease is being committed
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 10s, etcdctl: lease grant 5, as: lease }
  - { at: 11s, etcdctl: put /lock me --lease=$lease }
  - { at: 14s, slow-disk: { machine: [m2, m3], by: 400ms }, duration: 3s }
  - { at: 14s, when: { kind: lease.expired }, after: 50ms, etcdctl: { run: lease keep-alive --once $lease, to: m1 }, allow-failure: true }
duration: 18s
