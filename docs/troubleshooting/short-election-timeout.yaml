title: The election timeout is too short
description: "--heartbeat-interval was raised, and --election-timeout was not."
cluster: { size: 1, flags: ["--heartbeat-interval=500"] }
expect:
  - { by: 10s, on: m1, journal: "should be at least as 5 times as" }
duration: 10s
