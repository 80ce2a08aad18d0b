title: Writes keep working while the members are upgraded one at a time
extends: production.yaml
etcd-version: "3.5"
steps:
  - { at: 10s, put: { key: /config, value: v1 }, repeat: 60, every: 500ms, as: writes }
  - { at: 12s, upgrade: { machine: m1, to: "3.6" } }
  - { at: 22s, upgrade: { machine: m2, to: "3.6" } }
  - { at: 32s, upgrade: { machine: m3, to: "3.6" } }
expect:
  - { at: 50s, response: writes, max-outage: 5s }
  - { at: 50s, healthy: true }
duration: 50s
