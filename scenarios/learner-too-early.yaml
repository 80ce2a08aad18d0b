title: A new member may not vote yet
why: More members make a cluster safer. Is that true from the first moment on?
source: etcd 3.4.23 as measured
edition: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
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
  - { at: 15s, do: { etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380 --learner, via: m1 } }, as: add }
  - { at: 20s, do: { etcdctl: { run: member promote $m4, via: m1 } }, as: too-early }
  - at: 22s
    do:
      start:
        machine: m4
        env:
          ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380
          ETCD_INITIAL_CLUSTER_STATE: existing
        args: [--name, m4, --listen-peer-urls, &p4 "http://10.10.10.4:2380", --initial-advertise-peer-urls, *p4, --listen-client-urls, &c4 "http://10.10.10.4:2379", --advertise-client-urls, *c4]
  - { at: 28s, do: { etcdctl: { run: member promote $m4, via: m1 } }, as: promote }
  - { at: 30s, do: { etcdctl: { run: member list, via: m1 } }, as: list }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 16s, response: add, exit: 0, output: added to cluster }
  - { at: 21s, response: too-early, exit: 1, output: can only promote a learner member which is in sync with leader }
  - { at: 29s, response: promote, exit: 0, output: promoted in cluster }
  - { at: 31s, response: list, output: "started, m4, http://10.10.10.4:2380, http://10.10.10.4:2379, false" }
story:
  - step: 1
    say: A cluster of three gets a fourth machine, m4. As a full member it would count at once, before it has any data.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: Three of four would be needed then. Until m4 has its data, the loss of one old member would stop all writes. So the operator adds m4 as a learner, which has no vote.
    when: { kind: action.applied, does.id: add }
  - step: 3
    say: The operator promotes m4 too early, and the members refuse. m4 has not caught up.
    when: { kind: action.applied, does.id: too-early }
  - step: 4
    say: m4 starts and copies the data.
    when: { kind: process.started, machine: m4, program: etcd }
  - step: 5
    say: Seconds later m4 has all data. It is promoted, and now it votes.
    when: { kind: action.applied, does.id: promote }
remember: A new member makes a cluster weaker until it has caught up. Add it as a learner.
ends: 32s
