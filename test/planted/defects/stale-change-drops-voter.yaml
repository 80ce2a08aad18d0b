title: A follower applies two old membership changes over a snapshot
etcd-version: "3.6"
limits: { inflight-messages: 4, catch-up-entries: 2 }
cluster: { size: 3, spares: 2, flags: [--max-learners=2, --snapshot-count=5] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 14s, slow-disk: { machine: m3, by: 70s, file: defrag }, duration: 6s }
  - { at: 14s, slow-disk: { machine: m3, by: 45s, file: wal }, duration: 6s }
  - { at: 15s, etcdctl: { run: defrag, to: m3 }, allow-failure: true }
  - { at: 16s, etcdctl: { run: put /owner nobody, to: m1 } }
  - { at: 17s, etcdctl: { run: "member add m4 --learner --peer-urls=http://10.10.10.4:2380", to: m1 } }
  - { at: 18s, etcdctl: { run: "member add m5 --learner --peer-urls=http://10.10.10.5:2380", to: m1 } }
  - { at: 19s, join: [m4, m5] }
  - { at: 45s, promote: m4 }
  - { at: 47s, promote: m5 }
  - { at: 50s, etcdctl: { run: put /count 1, to: m1 } }
  - { at: 51s, etcdctl: { run: put /count 2, to: m1 } }
  - { at: 52s, etcdctl: { run: put /count 3, to: m1 } }
  - { at: 53s, etcdctl: { run: put /count 4, to: m1 } }
  - { at: 54s, etcdctl: { run: put /count 5, to: m1 } }
  - { at: 55s, etcdctl: { run: put /count 6, to: m1 } }
duration: 90s
