# Fails: healthy
title: One spare is off and on no member list, and another has joined
cluster: { size: 1, spares: 2 }
steps:
  - { at: 3s, boot: m3 }
  - { at: 3.2s, crash: m3 }
  - { at: 6s, join: m2 }
expect:
  - { at: 25s, healthy: true }
duration: 25s
