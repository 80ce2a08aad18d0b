title: Two learners are added with one URL
etcd-version: "3.7"
cluster: { size: 1, flags: [--max-learners=2] }
steps:
  - { at: 15s, etcdctl: "member add a --learner --peer-urls=http://10.10.10.9:2380" }
  - { at: 17s, etcdctl: "member add b --learner --peer-urls=http://10.10.10.9:2380", as: second, allow-failure: true }
duration: 20s
