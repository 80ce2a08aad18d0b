title: The answer is "timed out", but the write was done
why: A client pays an invoice and gets an error. May it pay again?
source: etcd 3.4.23 as measured
edition: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
network: { latency: 1ms, service-time: 0.1ms }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: shop, private-ipv4: 10.10.10.11, bare: true }
steps:
  # m1 has been asking for votes for a while when m2 starts. So it leads, whatever the seed.
  - at: 0s
    do:
      start:
        machine: m1
        env: &cluster { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" }
        args: [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 3.5s
    do:
      start:
        machine: m2
        env: *cluster
        args: [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 6s
    do:
      start:
        machine: m3
        env: *cluster
        args: [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - { at: 15s, do: { etcdctl: { run: put /invoice/17 paid, via: shop, to: m2, timeout: 10s } }, as: pay }
  - { at: 15.0045s, do: { partition: [[m2], [m1, m3]] } }
  - { at: 24s, do: { etcdctl: { run: get /invoice/17, via: shop, to: m3 } }, as: look }
  - at: 26s
    do: { etcdctl: { run: txn, via: shop, to: m3, input: "version(\"/invoice/17\") = \"0\"\n\nput /invoice/17 paid\n\nget /invoice/17\n\n" } }
    as: pay-again
expect:
  - { at: 11s, leader: m1, followers: [m2, m3] }
  - { at: 23s, response: pay, exit: 1, output: "etcdserver: request timed out" }
  - { at: 25s, response: look, exit: 0, output: "/invoice/17\npaid\n" }
  - { at: 27s, response: pay-again, output: FAILURE }
story:
  - step: 1
    say: A client marks an invoice as paid. It talks to m2, and m2 hands the write on to the leader, m1.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: At this moment the network cuts m2 off from the two others. m1 and m3 store the write. They are a majority, so it counts, but m2 does not hear of it.
    when: { kind: action.applied, does.kind: partition }
  - step: 3
    say: After seven seconds m2 tells the client that the request timed out.
    when: { kind: etcdctl.exited, id: pay }
  - step: 4
    say: The client asks m3, and the invoice is paid.
    when: { kind: action.applied, does.id: look }
  - step: 5
    say: If the client had paid again at once, the money would have gone twice. So it reads first, or writes with a condition.
    when: { kind: action.applied, does.id: pay-again }
remember: "\"Timed out\" means \"I do not know\", not \"no\"."
ends: 28s
