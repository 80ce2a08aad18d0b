title: A progress notification overtakes the events of a watch from the past
etcd-version: "3.4"
expected-failure: progress-overtakes-events
cluster: 1
steps:
  - { at: 5s, etcdctl: put k 1 }
  - at: 6s
    raw-request:
      to: 10.10.10.1:2379
      method: POST
      path: /v3/watch
      body: '{"create_request":{"key":"aw==","start_revision":2}}{"progress_request":{}}'
duration: 11s
