title: Two members restart, and the disk of one is corrupt
cluster: 3
steps:
  - { at: 8s, crash: [m2, m3], duration: 2s }
  - { at: 9s, corrupt-disk: m3 }
expect:
  - { by: 15s, exit-code: 1, on: m3 }
duration: 15s
