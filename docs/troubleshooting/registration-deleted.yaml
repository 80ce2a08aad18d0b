title: The registration of a waiting member is deleted
etcd-version: "3.7"
discovery: { size: 3 }
cluster: { size: 4, bootstrap: discovery, boot-at: [1s, 2s, 6s, 8s] }
steps:
  - { at: 5s, etcdctl: --endpoints=10.10.10.200:2379 del /_etcd/registry/my-cluster/members/fd20ee2d45538fbf }
  - { at: 15s, etcdctl: { run: put owner left, to: m1 } }
  - { at: 15s, etcdctl: { run: put owner right, to: m4 } }
  # Fix: stop the second cluster, and add its machines to the first one as new members.
  - { at: 17s, stop: [m3, m4] }
  - { at: 26s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 27s, wipe: [m3, m4] }
  - { at: 28s, join: m3 }
  - { at: 36s, join: m4 }
narration:
  - step: 1
    text: m1 and m2 register under a token of size 3, and wait. The operator deletes the registration of m2.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m3 registers. m1 and m2 still count m2, so they bootstrap. m3 finds only two registrations, and waits.
    when: { kind: discovery.registered, machine: m3 }
  - step: 3
    text: m4 has registered. It and m3 bootstrap a second cluster, which lists m1, m3 and m4. Each cluster has a quorum, and acknowledges writes.
    when: { kind: cluster.bootstrapped, machine: [m3, m4] }
  - step: 4
    text: The operator gives up the second cluster and its writes, and adds its machines to the first.
    when: { kind: action.applied, action.kind: stop }
    collapse: true
takeaway: Never delete a registration. Stop all machines, and start again with a new token.
expect:
  - { at: 16s, on: m4, store: { owner: right } }
  - { by: 16s, violated: one-bootstrap-per-token }
  - { by: 16s, violated: one-cluster-per-token }
  - { by: 16s, violated: discovery-size-respected }
  - { at: 42s, healthy: true, on: m3, store: { owner: left } }
duration: 42s
