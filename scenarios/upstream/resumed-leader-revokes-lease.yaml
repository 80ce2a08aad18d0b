title: A leader resumes from a pause and revokes a lease that its successor has just renewed
etcd-version: "3.6"
expected-failure: resumed-leader-revokes-lease
# The revocation races with the new leader's messages, and the key survives with most seeds.
seed: 17
cluster: 3
steps:
  - { at: 5s, select: { role: follower, as: f } }
  - { at: 5s, etcdctl: { run: lease grant 5, to: f }, as: l }
  - { at: 5.2s, etcdctl: { run: put a 1 --lease=$l, to: f } }
  - { at: 5.5s, pause: leader, duration: 6s }
  - { at: 11s, etcdctl: { run: lease keep-alive --once $l, to: f } }
  - { at: 13s, etcdctl: { run: get a, to: f } }
duration: 14s
