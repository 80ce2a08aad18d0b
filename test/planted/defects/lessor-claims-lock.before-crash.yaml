# Fails: event
title: A lease must expire between a harmless step and a fault
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 12.2s, crash: follower, duration: 1s }
expect:
  - { by: 12.5s, event: { kind: lease.expired } }
duration: 18s
