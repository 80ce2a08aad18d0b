title: The size of a token is raised while two members wait
etcd-version: "3.7"
discovery: { size: 3 }
cluster: { size: 5, bootstrap: discovery, boot-at: [1s, 2s, 6s, 8s, 9s] }
steps:
  - { at: 5s, etcdctl: --endpoints=10.10.10.200:2379 put /_etcd/registry/my-cluster/_config/size 5 }
  - { at: 15s, etcdctl: { run: put owner left, to: m1 } }
  - { at: 15s, etcdctl: { run: put owner right, to: m4 } }
  # Fix: stop the second cluster, and add its machines to the first one as new members.
  - { at: 17s, stop: [m3, m4, m5] }
  - { at: 26s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 27s, wipe: [m3, m4, m5] }
  - { at: 28s, join: m3 }
  - { at: 36s, join: m4 }
  - { at: 44s, join: m5 }
narration:
  - step: 1
    text: m1 and m2 register under a token of size 3, and wait. The operator raises the size to 5.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m3 registers. m1 and m2 do not read the size again, so they bootstrap a cluster of three. m3 has read 5, and waits.
    when: { kind: discovery.registered, machine: m3 }
  - step: 3
    text: m4 and m5 have registered, and bootstrap a cluster of five with m3. Each cluster has a quorum, and acknowledges writes.
    when: { kind: cluster.bootstrapped, machine: [m3, m4, m5] }
  - step: 4
    text: The operator gives up the second cluster and its writes, and adds its machines to the first.
    when: { kind: action.applied, action.kind: stop }
    collapse: true
takeaway: Never change the size of a token that is in use. Add members once the cluster runs.
expect:
  - { at: 16s, on: m4, store: { owner: right } }
  - { by: 16s, violated: one-bootstrap-per-token }
  - { by: 16s, violated: one-cluster-per-token }
  - { by: 16s, violated: discovery-size-respected }
  - { at: 50s, healthy: true, on: m3, store: { owner: left } }
duration: 50s
