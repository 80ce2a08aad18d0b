title: A learner was never promoted
description: "The last column of \"etcdctl member list\" is true for that member."
etcd-version: "3.4"
cluster: 1
steps:
  - { at: 6s, join: { machine: m2, learner: true } }
  - { at: 10s, etcdctl: { run: "put a 1", from: m2 }, as: write }
expect:
  - { at: 17s, response: write, exit-code: 1, output: { contains: "rpc not supported for learner" } }
duration: 17s
