title: A setting is both a flag and a variable
description: "The message names the variable. It often comes from an EnvironmentFile= of the unit."
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--name=m1], env: { ETCD_NAME: m1 } } }
expect:
  - { by: 10s, on: m1, journal: "conflicting environment variable" }
duration: 10s
