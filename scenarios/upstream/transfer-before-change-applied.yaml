title: The target of a leadership transfer campaigns before it has applied a membership change
etcd-version: "3.4"
expected-failure: transfer-before-change-applied
cluster: { size: 3, flags: [--pre-vote=true, --strict-reconfig-check=false] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  # MsgTimeoutNow is late, but appends have their own stream. m2 gets it during the fsync of a write.
  - { at: 10s, delay: { from: m1, to: m2, by: 1.6s }, duration: 30ms }
  - { at: 10s, slow-disk: { machine: m2, by: 200ms } }
  - { at: 10s, etcdctl: { run: move-leader $m2, to: m1 }, allow-failure: true }
  - { at: 11.5s, etcdctl: { run: put k v, to: m1 } }
  - { at: 11.53s, etcdctl: { run: "member add m4 --peer-urls=http://10.10.10.4:2380", to: m1 } }
expect:
  - { at: 13s, healthy: false } # m4 is a member, but never starts.
duration: 13s
