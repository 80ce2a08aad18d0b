title: A member registered before, and has no data to restart from
description: "The member was stopped while it waited for the others, or has lost its disk."
etcd-version: "3.4"
discovery: { size: 3 }
cluster: { size: 1, bootstrap: discovery }
steps:
  - { at: 6s, reboot: m1 }
expect:
  - { by: 12s, on: m1, journal: "previously registered" }
duration: 12s
