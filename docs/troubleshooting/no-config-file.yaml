title: The configuration file or a certificate does not exist
description: "The message names the file. In a container, check that it is mounted."
cluster: { size: 1, flags: ["--config-file=/etc/etcd/etcd.yml"] }
expect:
  - { by: 10s, on: m1, journal: "no such file or directory" }
duration: 10s
