title: Two machines registered with the same name
description: "Both have the same --name, or none."
etcd-version: "3.5"
cluster: { size: 2, bootstrap: discovery, flags: [--name=etcd] }
expect:
  - { by: 10s, journal: "duplicate name" }
duration: 10s
