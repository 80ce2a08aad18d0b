# Fails: store
title: A member has applied all entries, and still lacks a key that the others have
cluster: 3
steps:
  - { at: 5s, put: { key: /k5, to: m1 } }
  - { at: 6s, put: { key: /k6, to: m1 } }
  - { at: 7s, put: { key: /k7, to: m1 } }
  - { at: 8s, put: { key: /k8, to: m1 } }
  - { at: 9s, put: { key: /k9, to: m1 } }
  - { at: 12s, crash: m1, duration: 1s }
expect:
  - { by: 12s, store: { /k5: "", /k6: "", /k7: "", /k8: "", /k9: "" }, on: m2 }
duration: 20s
