title: A member that learns of a permission from a snapshot refuses the writes that it allows
source: injected bug stale-permission-cache
etcd-version: "3.4"
expected-failure: [state-machine-safety, kv-matches-model, revisions-increase, auth-enforced]
cluster: { size: 3, flags: [--snapshot-count=1] }
limits: { catch-up-entries: 1, inflight-messages: 1 }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 9s, etcdctl: user add root:secret }
  - { at: 9.2s, etcdctl: user grant-role root root }
  - { at: 9.4s, etcdctl: user add bob:secret }
  - { at: 9.6s, etcdctl: role add writer }
  - { at: 9.8s, etcdctl: user grant-role bob writer }
  - { at: 10s, etcdctl: auth enable }
  # m3 falls so far behind that it learns of bob's permission from a snapshot.
  - { at: 11s, pause: m3, duration: 3s }
  - { at: 11.1s, etcdctl: { run: --user=root:secret put other 1, to: m1 }, repeat: 3, every: 100ms }
  - { at: 12s, etcdctl: { run: --user=root:secret role grant-permission writer readwrite owner, to: m1 } }
  - { at: 12.5s, etcdctl: { run: --user=root:secret put other 2, to: m1 }, repeat: 3, every: 100ms }
  - { at: 18s, etcdctl: { run: --user=bob:secret put owner bob, to: m1 } }
  - { at: 19s, etcdctl: { run: --user=root:secret get owner, to: m3 } }
  # m3 has missed bob's write, so this one becomes its revision 8.
  - { at: 19.5s, etcdctl: { run: --user=root:secret put other 3, to: m1 } }
  - { at: 20s, etcdctl: { run: --user=root:secret endpoint hashkv --rev=8, to: m1 } }
  - { at: 20s, etcdctl: { run: --user=root:secret endpoint hashkv --rev=8, to: m3 } }
bugs:
  - stale-permission-cache
duration: 21s
