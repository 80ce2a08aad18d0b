title: A setting is out of range
description: "The rest of the message names the setting."
cluster: { size: 1, flags: ["--election-timeout=60000"] }
expect:
  - { by: 10s, on: m1, journal: "is too long" }
duration: 10s
