title: A paused client loses its lock but still writes
description: Two clients share a distributed lock. Is that enough to keep their writes from conflicting?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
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
  - { at: 15s, etcdctl: { run: lock pen --ttl=5, from: A, to: m1 }, as: a1 }
  - { at: 16s, etcdctl: { run: lock pen --ttl=5, from: B, to: m2 }, as: b1 }
  - { at: 20s, pause: A, duration: 10s }
  - { at: 28s, etcdctl: { run: put /report "by B", from: B, to: m2 }, as: b-writes }
  - { at: 30s, etcdctl: { run: put /report "by A", from: A, to: m1 }, as: a-writes }
  - { at: 31s, etcdctl: { run: get /report, from: B, to: m2 }, as: lost }
  - { at: 32s, disconnect: b1 }
  - { at: 33s, etcdctl: { run: lock pen --ttl=5, from: A, to: m1 }, as: a2 }
  - { at: 34s, etcdctl: { run: lock pen --ttl=5, from: B, to: m2 }, as: b2 }
  - { at: 36s, pause: A, duration: 10s }
  - at: 44s
    etcdctl: { run: txn, from: B, to: m2, input: "version(\"pen/$b2\") > \"0\"\n\nput /report \"by B again\"\n\n\n" }
    as: b-writes-again
  - at: 46s
    etcdctl: { run: txn, from: A, to: m1, input: "version(\"pen/$a2\") > \"0\"\n\nput /report \"by A again\"\n\n\n" }
    as: a-is-late
  - { at: 48s, etcdctl: { run: get /report, from: B, to: m2 }, as: kept }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 16s, response: a1, output: { contains: pen/ } }
  - { by: 27s, response: b1, output: { contains: pen/ } }
  - { at: 31s, response: a1, exit-code: 1, output: { contains: session expired } }
  - { at: 31s, response: a-writes, exit-code: 0, output: OK }
  - { at: 32s, response: lost, output: "/report\nby A\n" }
  - { by: 44s, response: b2, output: { contains: pen/ } }
  - { at: 45s, response: b-writes-again, output: { contains: SUCCESS } }
  - { at: 47s, response: a2, exit-code: 1, output: { contains: session expired } }
  - { at: 47s, response: a-is-late, output: FAILURE }
  - { at: 49s, response: kept, output: "/report\nby B again\n" }
narration:
  - step: 1
    text: Clients A and B both update /report under a lock. A holds the lock.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
    show: [requests, ttls]
  - step: 2
    text: A's machine is paused for ten seconds, as can happen when a virtual machine is migrated.
    when: { kind: machine.paused, machine: A }
    show: [ttls]
  - step: 3
    text: A cannot renew its lease, so the lease expires. B acquires the lock and updates the report.
    when: { kind: lease.expired }
    show: [requests, ttls]
    clauses:
      - { text: B acquires the lock, when: { kind: etcdctl.output, id: b1 } }
  - step: 4
    text: A resumes in the middle of its work. By the time it learns that it has lost the lock, its write is in flight. B's update is overwritten.
    when: { kind: machine.resumed, machine: A }
    show: [requests, { value: /report }]
    clauses:
      - { text: B's update is overwritten, when: { kind: etcdctl.exited, id: lost } }
  - step: 5
    text: The sequence repeats, but now each write is a transaction that checks that the writer's lock key still exists. This is called fencing.
    when: { kind: action.applied, action.id: a2 }
    show: [requests, ttls]
  - step: 6
    text: A's late write is rejected, and B's update is preserved.
    when: { kind: machine.resumed, machine: A }
    show: [requests, { value: /report }]
    clauses:
      - { text: is rejected, when: { kind: etcdctl.exited, id: a-is-late } }
takeaway: A lock alone does not guarantee mutual exclusion. Check lock ownership in the same transaction as the write.
duration: 50s
