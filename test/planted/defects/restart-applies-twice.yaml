title: A member reboots after a write
cluster: 3
steps:
  - { at: 6s, put: { key: /a, value: "1" } }
  - { at: 8s, reboot: m2 }
expect:
  - { never: { event: { kind: kv.changed } }, since: 7s }
duration: 18s
