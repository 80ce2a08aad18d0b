title: A flag belongs to another version
description: "The same flags worked before an upgrade."
etcd-version: "3.6"
cluster: { size: 1, flags: [--enable-v2=true] }
expect:
  - { by: 2s, on: m1, journal: "flag provided but not defined" }
duration: 2s
