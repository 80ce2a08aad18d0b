title: A member that lost its disk was started under its old ID
description: "Its data directory was empty at this start, and it was not removed and added again."
cluster: 3
steps:
  - { at: 5s, crash: { machine: m3, disk: wiped } }
  - { at: 6s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }
expect:
  - { by: 15s, on: m3, journal: "is out of range" }
duration: 15s
