title: A discovery service is restored from an old backup, and one token fills twice
description: The backup has only the first registration of a token. Two more machines boot after the restore.
source: Flatcar cluster discovery, "Running your own discovery service"
etcd-version: "3.7"
seed: "1"
start: 2025-08-10T14:00:00Z
cluster: { size: 3, spares: 2, bootstrap: discovery, boot-at: [0s, 6s, 6s] }
steps:
  - { at: 5s, backup-disk: discovery }
  - { at: 13s, stop: discovery, duration: 2s }
  - { at: 14s, restore-disk: discovery }
  - { at: 20s, boot: [m4, m5] }
  - { at: 35s, etcdctl: { run: put owner old, to: m2 }, as: old }
  - { at: 36s, etcdctl: { run: put owner new, to: m4 } }
  - { at: 37s, etcdctl: { run: get owner, to: m2 }, as: read-old }
  - { at: 37s, etcdctl: { run: get owner, to: m4 }, as: read-new }
expect:
  - { at: 12s, members: [m1, m2, m3], on: m1, registry: [m1, m2, m3] }
  - { at: 19s, registry: [m1] }
  - { by: 30s, violated: one-bootstrap-per-token }
  - { by: 30s, violated: one-cluster-per-token }
  - { by: 30s, violated: discovery-size-respected }
  - { at: 40s, members: [m1, m4, m5], on: m4 }
  - { at: 40s, response: read-old, output: { contains: old } }
  - { at: 40s, response: read-new, output: { contains: new } }
  - { at: 40s, healthy: false }
narration:
  - step: 1
    text: The token has a size of 3. m1 registers, and waits for two more machines.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [registry]
  - step: 2
    text: A backup of the discovery service is taken now, so it has only m1's registration.
    when: { kind: action.applied, action.kind: backup-disk }
    show: [registry]
  - step: 3
    text: m2 and m3 register, and the three machines bootstrap a cluster.
    when: { kind: machine.powered-on, machine: m2 }
    collapse: true
    show: [registry, clusters]
  - step: 4
    text: The service is stopped and restored from the backup. The token has two free places again.
    when: { kind: action.applied, action.kind: stop }
    show: [registry, clusters]
  - step: 5
    text: m4 and m5 would have found the cluster full. Now they take the free places, and bootstrap a cluster of m1, m4 and m5.
    when: { kind: machine.powered-on, machine: m4 }
    show: [registry, clusters, { violation: one-cluster-per-token }]
    claims: [flatcar/one-initial-leader]
  - step: 6
    text: m1 stays in the first cluster. But two of three members are a quorum, so both clusters accept a write to the same key.
    when: { kind: action.applied, action.id: old }
    show: [clusters, requests]
takeaway: A restored discovery service forgets the later registrations. A token that was not yet full in the backup can bootstrap a second cluster.
duration: 40s
