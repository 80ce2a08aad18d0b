title: A compaction of the discovery service strands the members that wait
description: Two of three members wait in v3 discovery. The service compacts its history, and restarts. Do they notice the third member?
etcd-version: "3.7"
expected-failure: discovery-watch-compacted
cluster: { size: 3, bootstrap: discovery, boot-at: [1s, 2s, 15s] }
steps:
  - { at: 6s, etcdctl: --endpoints=10.10.10.200:2379 put /other 1, repeat: 2, every: 500ms }
  - { at: 8s, expire: discovery-history }
  - { at: 9s, discovery: storage-down, duration: 1s }
narration:
  - step: 1
    text: m1 and m2 register. Each watches the discovery registry from the next revision on, and waits for a third member.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: Another client has written to the service, which now compacts its history. The open watches are not affected, until the service restarts.
    when: { kind: action.applied, action.kind: expire }
  - step: 3
    text: Both members resume their watches at a compacted revision, so the service cancels them. Neither reads the registry again.
    when: { kind: discovery.watch-canceled }
  - step: 4
    text: m3 registers, finds three members and bootstraps. m1 and m2 still wait for it, so it has no quorum.
    when: { kind: discovery.registered, machine: m3 }
takeaway: If members wait in v3 discovery although all have registered, restart them.
expect:
  - { at: 30s, healthy: true }
duration: 30s
