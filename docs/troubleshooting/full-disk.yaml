title: The disk is full
description: "\"df -h\" shows no free space for the data directory."
cluster: 1
steps:
  - { at: 0s, full-disk: m1 }
expect:
  - { by: 10s, on: m1, journal: "no space left on device" }
duration: 10s
