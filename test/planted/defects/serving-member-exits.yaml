title: Two members have long recovered from a power loss
cluster: 3
steps:
  - { at: 6s, crash: [m1, m3], duration: 2s }
duration: 25s
