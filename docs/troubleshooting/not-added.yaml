title: A member joins without "member add"
description: "\"etcdctl member list\" does not show the new member."
etcd-version: "3.4"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 6s, etcdctl: put orders 42 }
  - { at: 8s, boot: m2 }
expect:
  - { by: 10s, on: m2, journal: "member count is unequal" }
duration: 10s
