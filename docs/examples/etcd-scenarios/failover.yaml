title: A cluster that has bootstrapped by discovery survives the power loss of its leader
extends: production.yaml
steps:
  - { at: 10s, put: { key: /config, value: v1 } }
  - { at: 12s, crash: leader, duration: 5s }
expect:
  - { at: 30s, healthy: true, store: { /config: v1 }, on: [m1, m2, m3] }
duration: 30s
