title: Two members have the same peer URL
description: "One URL appears twice in --initial-cluster."
cluster: { size: 1, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.1:2380"] }
expect:
  - { by: 10s, on: m1, journal: "has duplicate url" }
duration: 10s
