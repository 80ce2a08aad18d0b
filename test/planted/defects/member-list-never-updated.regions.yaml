title: A join across regions waits until all members have applied the addition
cluster: { size: 3, spares: 1 }
machines:
  - { name: m1, region: eu }
  - { name: m2, region: us }
  - { name: m3, region: ap }
  - { name: m4, region: eu }
steps:
  - { at: 15s, join: m4 }
duration: 35s
