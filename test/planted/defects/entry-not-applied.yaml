title: Clients write to three members
cluster: 3
steps:
  - { at: 5s, put: { key: /k5, to: m1 } }
  - { at: 6s, put: { key: /k6, to: m1 } }
  - { at: 7s, put: { key: /k7, to: m1 } }
  - { at: 8s, put: { key: /k8, to: m1 } }
  - { at: 9s, put: { key: /k9, to: m1 } }
duration: 10s
