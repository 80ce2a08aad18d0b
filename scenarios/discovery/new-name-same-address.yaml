title: A reinstalled machine cannot join with its old peer address
description: A reinstalled machine has its old peer address but a new name. Is it a new member or the old one?
source: CoreOS cluster discovery, "Existing Clusters"; etcd 0.4.9 as measured
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 2, boot-at: [0s, 2s], user-data: user-data/new-cluster.cloud-config.yaml }
machines:
  - { name: m3, private-ipv4: 10.10.10.3, machine-id: f7a93d1f0cd4d318c9ad0b624afb9cf9, bare: true }
steps:
  - at: 6s
    start:
      machine: m3
      env:
        ETCD_NAME: c72c63ffce6680737ea2b670456aaacd
        ETCD_ADDR: 10.10.10.3:4001
        ETCD_PEER_ADDR: 10.10.10.3:7001
        ETCD_DISCOVERY: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
  - { at: 15s, crash: { machine: m3, disk: wiped } }
  - { at: 16s, boot: m3 }
  - at: 17s
    start:
      machine: m3
      env:
        ETCD_NAME: f7a93d1f0cd4d318c9ad0b624afb9cf9
        ETCD_ADDR: 10.10.10.3:4001
        ETCD_PEER_ADDR: 10.10.10.3:7001
        ETCD_DISCOVERY: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
  - { at: 35s, curl: { url: "http://10.10.10.1:7001/v2/admin/machines/c72c63ffce6680737ea2b670456aaacd", method: DELETE, from: m1 }, as: removal }
  - at: 40s
    start:
      machine: m3
      env:
        ETCD_NAME: f7a93d1f0cd4d318c9ad0b624afb9cf9
        ETCD_ADDR: 10.10.10.3:4001
        ETCD_PEER_ADDR: 10.10.10.3:7001
        ETCD_DISCOVERY: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { by: 34s, exit-code: 1, on: m3 }
  - { by: 34s, journal: Peer address has existed, on: m3, source: etcd }
  - { by: 34s, journal: tries to join the cluster with existing URL, on: m1, source: etcd }
  - { by: 34s, event: { kind: discovery.failed, machine: m3, reason: address-taken } }
  - { at: 36s, response: removal, status: 200 }
  - { at: 36s, members: [m1, m2], on: m1 }
  - { by: 44s, since: 40s, leader: m1, followers: [m2, m3] }
  - { at: 44s, members: [m1, m2, m3], on: m3 }
  - { at: 44s, event: { kind: discovery.registered, machine: m3, name: c72c63ffce6680737ea2b670456aaacd } }
  - { always: { leaders: [m1] }, since: 5s }
  - { never: { diagnosis: stale-token } }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster. Each uses its machine ID as its member name.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 is reinstalled. It has an empty disk and a new name, but the same peer address.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: m3 registers at the discovery URL. Its peer address is now listed twice, under two names.
    when: { kind: process.started, machine: m3, program: etcd }
  - step: 4
    text: m1 rejects the join request. The peer address belongs to the old m3, which is down but still a member.
    when: { kind: http.requested, machine: m3, path: /join }
  - step: 5
    text: m3 tries three times and exits. This would repeat for half an hour, until the leader removes the inactive member.
    when: { kind: discovery.failed, machine: m3 }
  - step: 6
    text: An operator removes the old m3 from the cluster.
    when: { kind: action.applied, action.id: removal }
  - step: 7
    text: Now the peer address is free, and m3 joins.
    when: { kind: process.started, machine: m3, program: etcd }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
takeaway: Remove a failed member before reusing its peer address under a new name.
duration: 45s
