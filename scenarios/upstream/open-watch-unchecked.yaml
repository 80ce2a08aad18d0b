title: A user who may read one key watches all keys from there on
etcd-version: "3.5"
expected-failure: open-watch-unchecked
cluster: 1
steps:
  - { at: 5s, etcdctl: "user add root:r" }
  - { at: 6s, etcdctl: user grant-role root root }
  - { at: 7s, etcdctl: "user add reader:p" }
  - { at: 8s, etcdctl: role add one-key }
  - { at: 9s, etcdctl: role grant-permission one-key read a }
  - { at: 10s, etcdctl: user grant-role reader one-key }
  - { at: 11s, etcdctl: auth enable }
  - { at: 12s, etcdctl: { run: "watch a \0 --user=reader:p" }, allow-failure: true }
duration: 14s
