# Fails: store
title: A key should have expired by the time at which its member is killed
etcd-version: "3.5"
cluster: { size: 1, flags: [--enable-v2, --quota-backend-bytes=1] }
steps:
  - { at: 5s, put: { key: /a, ttl: 5, api: v2 } }
  - { at: 6s, etcdctl: put /b 1, allow-failure: true }
  - { at: 15s, crash: m1, duration: 1s }
expect:
  - { by: 15s, store: { /a: null }, on: m1 }
duration: 25s
