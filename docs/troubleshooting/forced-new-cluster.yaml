title: Another member was started with --force-new-cluster
description: "That member now lists only itself."
cluster: 3
steps:
  - { at: 8s, reboot: { machine: m1, flags: [--force-new-cluster] } }
expect:
  - { by: 30s, on: m2, journal: "permanently removed from the cluster" }
duration: 30s
