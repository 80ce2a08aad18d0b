title: A watch cannot resume from a compacted revision
description: A client watches a key and mirrors every change. Can it resume after being offline overnight?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
hosts: [shop, copier]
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
  - { at: 15s, etcdctl: { run: watch /stock, from: copier, to: m3 }, as: first-day }
  - { at: 16s, etcdctl: { run: put /stock 100, from: shop, to: m1 }, as: hundred }
  - { at: 18s, disconnect: first-day }
  - { at: 20s, etcdctl: { run: put /stock 80, from: shop, to: m1 }, as: eighty }
  - { at: 21s, etcdctl: { run: put /stock 60, from: shop, to: m1 }, as: sixty }
  - { at: 22s, etcdctl: { run: put /stock 40, from: shop, to: m1 }, as: forty }
  - { at: 23s, etcdctl: { run: compaction 5, from: shop, to: m1 }, as: forget }
  # The value 100 was written at revision 2.
  - { at: 26s, etcdctl: { run: watch /stock --rev=3, from: copier, to: m3 }, as: go-on }
  - { at: 29s, etcdctl: { run: get /stock, from: copier, to: m3 }, as: read-all }
  - { at: 29.5s, etcdctl: { run: watch /stock --rev=6, from: copier, to: m3 }, as: resumed }
  - { at: 31s, etcdctl: { run: put /stock 20, from: shop, to: m1 }, as: twenty }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 17s, response: first-day, output: "PUT\n/stock\n100\n" }
  - { at: 24s, response: forget, exit-code: 0, output: compacted revision 5 }
  - { by: 28s, response: go-on, exit-code: 5, output: { contains: required revision has been compacted } }
  - { at: 30s, response: read-all, output: "/stock\n40\n" }
  - { by: 32s, response: resumed, output: "PUT\n/stock\n20\n" }
narration:
  - step: 1
    text: A client watches /stock and copies each change into its own database.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: It goes offline for a night. Meanwhile /stock keeps changing, and an operator compacts the history, which discards old revisions.
    when: { kind: action.applied, action.kind: disconnect }
  - step: 3
    text: The client comes back and resumes its watch after the last revision that it saw.
    when: { kind: action.applied, action.id: go-on }
  - step: 4
    text: etcd cancels the watch, because the revisions that it needs have been compacted. A client that ignores this error keeps stale data indefinitely.
    when: { kind: etcdctl.exited, id: go-on }
  - step: 5
    text: So the client reads the current value, then watches from the revision after that response.
    when: { kind: action.applied, action.id: read-all }
takeaway: Read the current state, then watch from the next revision. Start over if that revision has been compacted.
duration: 33s
