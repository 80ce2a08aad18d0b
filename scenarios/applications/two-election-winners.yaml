title: Lease expiry leaves two clients acting as the elected leader
description: An application elects one active instance with an etcd lock. Does an instance always know when it has been replaced?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
# A's link has high latency. With lower latency, A would detect the lease expiry in time.
network: { links: [{ from: A, to: m2, latency: 10ms }, { from: m2, to: A, latency: 10ms }] }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
hosts: [A, B]
steps:
  # m1 is already campaigning when m2 starts, so m1 becomes the leader with any seed.
  - at: 0s
    start:
      machine: m1
      env: &cluster { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" }
      flags: [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 3.5s
    start:
      machine: m2
      env: *cluster
      flags: [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 6s
    start:
      machine: m3
      env: *cluster
      flags: [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - { at: 15.2s, etcdctl: { run: lock boss --ttl=5, from: A, to: m2 }, as: a-leads }
  # B has a longer lease, which outlasts the elections after the partition has healed.
  - { at: 16s, etcdctl: { run: lock boss --ttl=20, from: B, to: m1 }, as: b-leads }
  - { at: 20s, partition: [[m2], [m1, m3]] }
  - { at: 30s, heal: true }
  - { at: 32s, etcdctl: { run: lock boss --ttl=5, from: A, to: m2 }, as: a-waits }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 16s, response: a-leads, output: { contains: boss/ } }
  - { never: { response: b-leads, output: { contains: boss/ } }, until: 20s }
  - { by: 26s, response: b-leads, output: { contains: boss/ } }
  - { by: 27s, response: a-leads, exit-code: 1 }
  # m2 returns with a higher term, which deposes m1. The election may outlast the run.
  - { by: 35s, since: 30s, event: { kind: raft.became-follower, machine: m1 } }
  - { never: { response: b-leads, exit-code: 1 } }
  - { never: { response: a-waits, output: { contains: boss/ } } }
narration:
  - step: 1
    text: Clients A and B compete for the lock. A wins, and holds it as long as it renews its five-second lease. B waits.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
    show: [requests, ttls]
  - step: 2
    text: A is connected to m2, which a network partition isolates. A's keep-alives no longer reach the etcd leader.
    when: { kind: action.applied, action.kind: partition }
    show: [ttls]
    clauses:
      - { text: a network partition isolates }
  - step: 3
    text: The lease expires, and B acquires the lock. etcd cannot notify A, so both are active until A's own timer detects the expiry.
    when: { kind: lease.expired }
    show: [requests, ttls]
    clauses:
      - { text: B acquires the lock, when: { kind: etcdctl.output, id: b-leads } }
  - step: 4
    text: A stops, slightly too late.
    when: { kind: etcdctl.exited, id: a-leads }
    show: [requests, ttls]
  - step: 5
    text: When the partition heals, A requests the lock again and waits behind B.
    when: { kind: action.applied, action.kind: heal }
    show: [requests, ttls, terms]
takeaway: Stop working before your lease can expire. Do not wait for a notification.
duration: 35s
