title: A watch from a future revision is notified of an earlier one
etcd-version: "3.4"
expected-failure: progress-before-start-revision
cluster: { size: 1, flags: [--experimental-watch-progress-notify-interval=1s] }
steps:
  - at: 5s
    raw-request:
      to: 10.10.10.1:2379
      method: POST
      path: /v3/watch
      body: '{"create_request":{"key":"aw==","start_revision":10,"progress_notify":true}}'
    allow-failure: true
duration: 9s
