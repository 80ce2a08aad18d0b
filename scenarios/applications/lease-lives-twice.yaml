title: A leader change extends a dead worker's lease
description: A key attached to a lease is deleted when the lease expires, which tells others that its owner has failed. How long do they have to wait?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
hosts: [worker, other]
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
  - { at: 15s, etcdctl: { run: lease grant 10, from: worker, to: m2 }, as: lease }
  - { at: 15.5s, etcdctl: { run: put /job worker --lease=$lease, from: worker, to: m2 }, as: take }
  - { at: 16s, etcdctl: { run: lease keep-alive $lease, from: worker, to: m2 }, as: renew }
  - { at: 17s, etcdctl: { run: watch /job, from: other, to: m3 }, as: wait }
  - { at: 20s, crash: worker }
  - { at: 26s, crash: m1 }
  - { at: 32s, etcdctl: { run: get /job, from: other, to: m3 }, as: still }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 16s, response: take, exit-code: 0 }
  - { never: { response: renew, output: { contains: keepalived } }, since: 20s }
  - { at: 33s, response: still, exit-code: 0, output: "/job\nworker\n" }
  - { never: { response: wait, output: { contains: DELETE } }, until: 35s }
  - { by: 41s, response: wait, output: "DELETE\n/job\n" }
  - { at: 42s, healthy: false }
narration:
  - step: 1
    text: A worker writes its name to /job, attached to a lease with a TTL (time to live) of ten seconds. The worker must keep renewing the lease.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
    show: [requests, ttls]
  - step: 2
    text: The worker's machine fails. In ten seconds another worker should be able to take over the job.
    when: { kind: action.applied, action.kind: crash, action.machine: worker }
    show: [ttls]
  - step: 3
    text: Six seconds later the leader fails too, and a new leader is elected.
    when: { kind: action.applied, action.kind: crash, action.machine: m1 }
    show: [ttls]
    clauses:
      - { text: a new leader is elected, when: { kind: raft.became-leader } }
  - step: 4
    text: The new leader does not know how much of the TTL has elapsed. It restarts the full ten seconds, and adds an election timeout.
    when: { kind: lease.extended }
    show: [requests, ttls]
    clauses:
      - { text: restarts the full ten seconds }
  - step: 5
    text: So /job is deleted more than seventeen seconds after the failure, instead of ten.
    when: { kind: lease.expired }
    show: [requests, ttls]
    clauses:
      - { text: /job is deleted, when: { kind: etcdctl.output, id: wait, text: { contains: DELETE } } }
takeaway: By the leader's clock, a lease lasts at least its TTL. By default, each leader change restarts the TTL, so it can last much longer.
duration: 42s
