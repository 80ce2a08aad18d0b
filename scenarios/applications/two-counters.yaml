title: "Lost update: two clients increment the same counter"
description: Two web servers count visitors in the same key. What can go wrong if every read and write succeeds?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
hosts: [web1, web2]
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
  - { at: 12s, etcdctl: { run: put /visitors 7, from: web1, to: m1 }, as: seven }
  - { at: 15s, etcdctl: { run: get /visitors, from: web1, to: m1 }, as: read-1 }
  - { at: 15s, etcdctl: { run: get /visitors, from: web2, to: m2 }, as: read-2 }
  - { at: 16s, etcdctl: { run: put /visitors 8, from: web1, to: m1 }, as: write-1 }
  - { at: 16.1s, etcdctl: { run: put /visitors 8, from: web2, to: m2 }, as: write-2 }
  - { at: 18s, etcdctl: { run: get /visitors, from: web1, to: m1 }, as: lost }
  # The mod revision of /visitors is 4.
  - at: 22s
    etcdctl: { run: txn, from: web1, to: m1, input: "mod(\"/visitors\") = \"4\"\n\nput /visitors 9\n\nget /visitors\n\n" }
    as: first
  - at: 22.1s
    etcdctl: { run: txn, from: web2, to: m2, input: "mod(\"/visitors\") = \"4\"\n\nput /visitors 9\n\nget /visitors\n\n" }
    as: second
  - at: 23s
    etcdctl: { run: txn, from: web2, to: m2, input: "mod(\"/visitors\") = \"5\"\n\nput /visitors 10\n\nget /visitors\n\n" }
    as: again
expect:
  - { at: 11s, leader: m1, followers: [m2, m3] }
  - { at: 16s, response: read-1, exit-code: 0, output: "/visitors\n7\n" }
  - { at: 16s, response: read-2, exit-code: 0, output: "/visitors\n7\n" }
  - { at: 17s, response: write-1, exit-code: 0, output: OK }
  - { at: 17s, response: write-2, exit-code: 0, output: OK }
  - { at: 19s, response: lost, output: "/visitors\n8\n" }
  - { at: 23s, response: first, output: { contains: SUCCESS } }
  - { at: 23s, response: second, exit-code: 0, output: "FAILURE\n\n/visitors\n9\n" }
  - { at: 24s, response: again, output: { contains: SUCCESS } }
narration:
  - step: 1
    text: /visitors is 7. Two web servers read it at the same time.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: Each adds one and writes 8.
    when: { kind: action.applied, action.id: write-1 }
  - step: 3
    text: There were two visitors, but the counter grew by one. This is a lost update, and neither write reported an error.
    when: { kind: action.applied, action.id: lost }
  - step: 4
    text: Two more visitors arrive. Now each server writes in a transaction that checks that /visitors is unchanged since its read (compare-and-swap).
    when: { kind: action.applied, action.id: first }
  - step: 5
    text: The first transaction succeeds. The second fails its comparison and returns the current value instead, so that server writes 10.
    when: { kind: etcdctl.exited, id: second }
    clauses:
      - { text: writes 10, when: { kind: etcdctl.exited, id: again } }
takeaway: A read followed by a write is not atomic. Use a compare-and-swap transaction.
duration: 25s
