title: A learner joins without a fault, after a workload that could change the members
allow-etcd-failure: true
cluster: { size: 3, spares: 1, flags: [--max-learners=9] }
steps:
  - { at: 8s, workload: { for: 10ms, mix: { membership: 1 }, min-members: 3 }, allow-failure: true }
  - { at: 15s, join: { machine: m4, learner: true, timeout: 5s }, allow-failure: true }
duration: 22s
