title: A new member of 3.5 gets its own ID from a leader that cannot apply another member's removal
etcd-version: "3.5"
seed: "7"
allow-etcd-failure: true
cluster: { size: 3, spares: 1 }
steps:
  - { at: 10s, etcdctl: "member add m4 --peer-urls=http://10.10.10.4:2380" }
  - { at: 17s, slow-disk: { machine: leader, by: 20s, file: defrag }, duration: 20s }
  - { at: 17s, etcdctl: { run: defrag, to: leader, timeout: 30s } }
  - { at: 17.1s, put: { key: a, value: b, to: follower }, allow-failure: true }
  - { at: 18s, etcdctl: { run: member remove $m3, to: follower }, allow-failure: true }
  - at: 19s
    boot:
      machine: m4
      flags:
        - --initial-cluster-state=existing
        - --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380
duration: 50s
