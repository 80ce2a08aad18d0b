# Fails: healthy
title: A member exits shortly before the step that ends the window
cluster: 3
steps:
  - { at: 20.2s, crash: m1, duration: 1s, as: fault }
expect:
  - { always: { healthy: true }, since: 10s, until: fault }
duration: 30s
