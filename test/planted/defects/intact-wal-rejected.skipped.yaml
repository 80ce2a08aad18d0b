title: A member restarts, and a fast-forward skips most of the hour that follows
cluster: 3
allow-etcd-failure: true
steps:
  - { at: 8s, crash: m2, duration: 2s }
duration: 1h
