title: A member that learns of a permission from a snapshot refuses the writes that it allows
source: injected bug stale-permission-cache
etcd-version: "3.4"
seed: "5"
expected-failure: [state-machine-safety, kv-matches-model, revisions-increase, auth-enforced]
cluster: { size: 3, flags: [--snapshot-count=1] }
limits: { catch-up-entries: 1, inflight-messages: 1 }
steps:
  - { at: 5s, workload: { for: 4s, clients: 4, pause: 30ms, timeout: 100ms, mix: { auth: 1, kv: 4 } } }
  - { at: 5s, pause: follower, duration: 2500ms }
bugs:
  - stale-permission-cache
duration: 30s
end-with-workload: true
