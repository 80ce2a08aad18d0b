title: A member is updated with a peer URL that has no scheme
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: snapshot save backup.db --endpoints=http://10.10.10.1:2379 }
  # The ID is that of m3. etcdctl would reject this URL, but the server does not.
  - { at: 8s, curl: { url: "http://10.10.10.1:2379/v3/cluster/member/update", method: POST, body: '{"ID": "4947371788917825765", "peerURLs": ["10.10.10.3:2380"]}' }, allow-failure: true }
  # Fix: the entry is in every log, so restore the snapshot on m1, and add the others again.
  - { at: 12s, crash: [m1, m2, m3] }
  - { at: 14s, move-dir: { machine: m1, path: m1.etcd, new-path: m1.old } }
  - { at: 15s, etcdutl: { from: m1, run: "snapshot restore backup.db --data-dir=m1.etcd --name=m1 --initial-advertise-peer-urls=http://10.10.10.1:2380 --initial-cluster=m1=http://10.10.10.1:2380 --initial-cluster-token=restored" } }
  - { at: 16s, boot: m1 }
  - { at: 21s, join: [m2, m3] }
expect:
  - { by: 11s, journal: "should never fail" }
  - { at: 41s, healthy: true, on: m3, store: { orders: "42" } }
duration: 41s
