# Fails: ttl-expires
title: A revocation is dropped, and the leader gets no further request
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 10.7s, isolate: m3, duration: forever }
  - { at: 10.8s, etcdctl: { run: move-leader $m3, to: m1 }, allow-failure: true }
duration: 80s
