title: A fast read returns an old price
why: A member that is cut off still has all its data. May it answer?
source: etcd 3.4.23 as measured
edition: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: shop, private-ipv4: 10.10.10.11, bare: true }
  - { name: client, private-ipv4: 10.10.10.12, bare: true }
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
  - { at: 12s, do: { etcdctl: { run: put /price 10, via: shop, to: m1 } }, as: ten }
  - { at: 15s, do: { partition: [[m3], [m1, m2]] } }
  - { at: 17s, do: { etcdctl: { run: put /price 12, via: shop, to: m1 } }, as: twelve }
  - { at: 18s, do: { etcdctl: { run: get /price, via: client, to: m3 } }, as: careful }
  - { at: 25s, do: { etcdctl: { run: get /price --consistency=s, via: client, to: m3 } }, as: fast }
expect:
  - { at: 11s, leader: m1, followers: [m2, m3] }
  - { at: 18s, response: twelve, exit: 0 }
  - { at: 24s, response: careful, exit: 1, output: context deadline exceeded }
  - { at: 26s, response: fast, exit: 0, output: "/price\n10\n" }
story:
  - step: 1
    say: /price is 10, and all three members know it.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: m3 is cut off from the two others, but clients still reach it.
    when: { kind: action.applied, does.kind: partition }
  - step: 3
    say: A client sets the price to 12 through m1.
    when: { kind: action.applied, does.id: twelve }
  - step: 4
    say: Another client reads from m3. m3 must first ask the leader whether its data is up to date. It cannot, so the client gets an error.
    when: { kind: action.applied, does.id: careful }
    clauses:
      - { text: the client gets an error, when: { kind: etcdctl.exited, id: careful, code: 1 } }
  - step: 5
    say: The client asks again with --consistency=s. Now m3 may answer from its own data.
    when: { kind: action.applied, does.id: fast }
  - step: 6
    say: m3 answers at once, and says 10. Nothing in the value shows that it is old.
    when: { kind: etcdctl.exited, id: fast }
remember: A fast read may be old. Use it only where an old value does no harm.
ends: 27s
