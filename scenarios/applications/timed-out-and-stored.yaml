title: A write times out but is committed anyway
description: A client pays an invoice and gets a timeout. Is it safe to retry?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
network: { latency: 1ms, service-time: 0.1ms }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
hosts: [shop]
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
  - { at: 15s, etcdctl: { run: put /invoice/17 paid, from: shop, to: m2, timeout: 10s }, as: pay }
  - { at: 15.0045s, partition: [[m2], [m1, m3]] }
  - { at: 24s, etcdctl: { run: get /invoice/17, from: shop, to: m3 }, as: look }
  - at: 26s
    etcdctl: { run: txn, from: shop, to: m3, input: "version(\"/invoice/17\") = \"0\"\n\nput /invoice/17 paid\n\nget /invoice/17\n\n" }
    as: pay-again
expect:
  - { at: 11s, leader: m1, followers: [m2, m3] }
  - { at: 23s, response: pay, exit-code: 1, output: { contains: "etcdserver: request timed out" } }
  - { at: 25s, response: look, exit-code: 0, output: "/invoice/17\npaid\n" }
  - { at: 27s, response: pay-again, output: { contains: FAILURE } }
  - { at: 28s, healthy: false }
narration:
  - step: 1
    text: A client records an invoice as paid. It sends the write to m2, which forwards it to the leader, m1.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: Just then a network partition isolates m2. m1 and m3 are a majority (a quorum) and commit the write, but m2 does not learn of it.
    when: { kind: action.applied, action.kind: partition }
  - step: 3
    text: After seven seconds m2 responds that the request timed out.
    when: { kind: etcdctl.exited, id: pay }
  - step: 4
    text: The client reads from m3, which shows the invoice as paid.
    when: { kind: action.applied, action.id: look }
  - step: 5
    text: A blind retry would record the payment a second time. This retry is a transaction that writes only if the key is still missing, so it changes nothing.
    when: { kind: action.applied, action.id: pay-again }
takeaway: A timeout means that the outcome is unknown, not that the write failed.
duration: 28s
