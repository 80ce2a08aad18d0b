title: The database has reached its quota
description: "\"etcdctl alarm list\" shows NOSPACE."
cluster: { size: 1, flags: ["--quota-backend-bytes=1"] }
steps:
  - { at: 5s, do: { etcdctl: put a 1 }, as: write, allow-failure: true }
expect:
  - { by: 8s, on: m1, journal: "database space exceeded" }
duration: 8s
