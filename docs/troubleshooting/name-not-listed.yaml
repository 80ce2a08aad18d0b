title: The member's name is not in --initial-cluster
description: "--name differs from the name before the member's own URL, or the list contains spaces."
cluster: { size: 1, flags: ["--name=db1"] }
expect:
  - { by: 10s, on: m1, journal: "couldn't find local name" }
duration: 10s
