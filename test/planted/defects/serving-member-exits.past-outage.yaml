# Fails: exit
title: A loss of the quorum that is asserted, and has ended, excuses no later exit
cluster: 3
steps:
  - { at: 6s, crash: [m1, m2], duration: 2s }
expect:
  - { at: 7s, quorum: false }
duration: 60s
