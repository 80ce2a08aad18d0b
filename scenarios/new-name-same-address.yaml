title: A reinstalled machine is refused, because its old name still holds the address
why: A machine is reinstalled. It has its old address, but a new name. Is it a new member or the old one?
source: CoreOS cluster discovery, "Existing Clusters"; etcd 0.4.9 as measured
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, machine-id: f7a93d1f0cd4d318c9ad0b624afb9cf9, bare: true }
steps:
  - at: 6s
    do:
      start:
        machine: m3
        env:
          ETCD_NAME: c72c63ffce6680737ea2b670456aaacd
          ETCD_ADDR: 10.10.10.3:4001
          ETCD_PEER_ADDR: 10.10.10.3:7001
          ETCD_DISCOVERY: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
  - { at: 15s, do: { crash: { machine: m3, disk: wiped } } }
  - { at: 16s, do: { boot: m3 } }
  - at: 17s
    do:
      start:
        machine: m3
        env:
          ETCD_NAME: f7a93d1f0cd4d318c9ad0b624afb9cf9
          ETCD_ADDR: 10.10.10.3:4001
          ETCD_PEER_ADDR: 10.10.10.3:7001
          ETCD_DISCOVERY: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
  - { at: 35s, do: { curl: { url: "http://10.10.10.1:7001/v2/admin/machines/c72c63ffce6680737ea2b670456aaacd", method: DELETE, via: m1 } }, as: removal }
  - at: 40s
    do:
      start:
        machine: m3
        env:
          ETCD_NAME: f7a93d1f0cd4d318c9ad0b624afb9cf9
          ETCD_ADDR: 10.10.10.3:4001
          ETCD_PEER_ADDR: 10.10.10.3:7001
          ETCD_DISCOVERY: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { by: 34s, exit: 1, on: m3 }
  - { by: 34s, journal: Peer address has existed, on: m3, source: etcd }
  - { by: 34s, journal: tries to join the cluster with existing URL, on: m1, source: etcd }
  - { by: 34s, event: { kind: discovery.failed, machine: m3, reason: address-taken } }
  - { at: 36s, response: removal, status: 200 }
  - { at: 36s, members: [m1, m2], on: m1 }
  - { by: 44s, leader: m1, followers: [m2, m3] }
  - { at: 44s, members: [m1, m2, m3], on: m3 }
  - { at: 44s, event: { kind: discovery.registered, machine: m3, name: c72c63ffce6680737ea2b670456aaacd } }
  - { always: { leaders: [m1] }, from: 5s }
  - { never: { diagnosis: stale-token } }
story:
  - step: 1
    say: m1, m2 and m3 are a cluster. The name of each is the id of its machine.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m3 is installed anew. Its disk is empty and its name is new, but its address is the old one.
    when: { kind: action.applied, does.kind: crash }
  - step: 3
    say: m3 writes its address on the list. Now the list has this address twice, under two names.
    when: { kind: process.started, machine: m3, program: etcd }
  - step: 4
    say: m1 refuses. m3's address belongs to a member with another name, the old m3. It is dead, but still a member.
    when: { kind: http.requested, machine: m3, path: /join }
  - step: 5
    say: m3 asks three times and ends. Without help this lasts half an hour, until the leader removes the dead member.
    when: { kind: discovery.failed, machine: m3 }
  - step: 6
    say: An operator removes the old m3 from the cluster.
    when: { kind: action.applied, does.id: removal }
  - step: 7
    say: Now the address is free, and m3 is let in.
    when: { kind: process.started, machine: m3, program: etcd }
    clauses:
      - { text: m3 is let in, when: { kind: cluster.join-accepted, machine: m3 } }
remember: Remove a dead member before its address comes back under a new name.
ends: 45s
