title: A removed member that has used discovery never becomes a standby
etcd-version: "0.4"
expected-failure: removed-member-hangs
cluster: { size: 3, bootstrap: discovery, boot-at: [3s, 6s, 9s] }
steps:
  - { at: 15s, curl: { url: "http://10.10.10.1:7001/v2/admin/machines/m3", method: DELETE } }
expect:
  # Without discovery, m3 would stand by, and take the free place after 5 s.
  - { at: 55s, members: [m1, m2, m3] }
duration: 55s
