title: A flag is misspelt
description: "\"etcd --help\" of no version lists the flag."
etcd-version: "3.6"
cluster: { size: 1, flags: [--snapshot-cont=1000] }
expect:
  - { by: 2s, on: m1, journal: "flag provided but not defined" }
duration: 2s
