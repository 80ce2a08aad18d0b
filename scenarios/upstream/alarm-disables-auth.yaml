title: A user deletes a forbidden key while an alarm is active
etcd-version: "3.5"
seed: "2"
expected-failure: alarm-disables-auth
cluster: 1
steps:
  - { at: 5s, workload: { for: 5s, clients: 4, mix: { auth: 3, kv: 4, alarm: 1 } } }
duration: 15s
