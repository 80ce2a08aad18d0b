title: The database has reached its quota
description: "\"etcdctl alarm list\" shows NOSPACE."
cluster: { size: 1, flags: ["--quota-backend-bytes=1"] }
steps:
  - { at: 5s, etcdctl: put a 1, as: write }
expect:
  - { at: 8s, response: write, exit-code: 1, output: { contains: "database space exceeded" } }
duration: 8s
