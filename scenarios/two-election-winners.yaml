title: Two programs are in charge at the same time
why: Only one program may give orders, and etcd decides which. Does the other one always know?
source: etcd 3.4.23 as measured
edition: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
# A works in another building. Nearer by it would notice in time that its lease is over.
network: { links: [{ from: A, to: m2, latency: 10ms }, { from: m2, to: A, latency: 10ms }] }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: A, private-ipv4: 10.10.10.11, bare: true }
  - { name: B, private-ipv4: 10.10.10.12, bare: true }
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
  - { at: 15.2s, do: { etcdctl: { run: lock boss --ttl=5, via: A, to: m2 } }, as: a-leads }
  - { at: 16s, do: { etcdctl: { run: lock boss --ttl=5, via: B, to: m1 } }, as: b-leads }
  - { at: 20s, do: { partition: [[m2], [m1, m3]] } }
  - { at: 30s, do: heal }
  - { at: 32s, do: { etcdctl: { run: lock boss --ttl=5, via: A, to: m2 } }, as: a-waits }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 16s, response: a-leads, output: boss/ }
  - { never: { response: b-leads, output: boss/ }, until: 20s }
  - { by: 26s, response: b-leads, output: boss/ }
  - { by: 27s, response: a-leads, exit: 1 }
  - { never: { response: a-waits, output: boss/ } }
story:
  - step: 1
    say: Programs A and B both want to be in charge. etcd chooses A, as long as A renews its lease of five seconds. B waits.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: A talks to m2, and m2 is cut off. A's renewals do not reach the leader any more.
    when: { kind: action.applied, does.kind: partition }
  - step: 3
    say: The lease ends. etcd chooses B. It cannot reach A to tell it, so until A notices by its own clock, both give orders.
    when: { kind: etcdctl.output, id: b-leads }
  - step: 4
    say: A stops, a moment too late.
    when: { kind: etcdctl.exited, id: a-leads }
  - step: 5
    say: When the network works again, A waits behind B.
    when: { kind: action.applied, does.kind: heal }
remember: Stop before your lease ends, not when you are told.
ends: 35s
