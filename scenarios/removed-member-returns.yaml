title: A removed member comes back, and is not let in
why: A member is removed by mistake. Its machine and its data are fine. Can it just start again?
source: etcd issues 2676 and 10239, bitnami/charts issue 1640; etcd 3.4.23 as measured
edition: "3.4"
seed: "2"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  # m1 has been asking for votes for a while when m2 starts. So it leads, whatever the seed.
  - at: 0s
    do:
      start:
        machine: m1
        env: &cluster
          ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
          ETCD_ENABLE_V2: "true"
        args: &m1 [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 3.5s
    do:
      start:
        machine: m2
        env: *cluster
        args: &m2 [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 6s
    do:
      start:
        machine: m3
        env: *cluster
        args: &m3 [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - { at: 10s, do: { put: { key: /colour, value: green, via: m1 } }, as: before }
  - { at: 15s, do: { member: { remove: m3, via: m1 } }, as: remove }
  - { at: 20s, do: { start: { machine: m3, env: *cluster, args: *m3 } } }
  - { at: 25s, do: { member: { add: m3, via: m1 } }, as: add }
  - { at: 26s, do: { start: { machine: m3, env: &existing { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", ETCD_INITIAL_CLUSTER_STATE: existing, ETCD_ENABLE_V2: "true" }, args: *m3 } } }
  - { at: 30s, do: { wipe: m3 } }
  - { at: 31s, do: { start: { machine: m3, env: *existing, args: *m3 } } }
  - { at: 40s, do: { get: { key: /colour, via: m3 } }, as: served }
expect:
  - { at: 9s, leader: m1, followers: [m2, m3] }
  - { by: 16s, response: remove, status: 204 }
  - { by: 17s, exit: 0, on: m3 }
  - { at: 24s, members: [m1, m2], on: m1 }
  - { by: 26s, response: add, status: 201 }
  - { at: 29s, event: { kind: process.exited, machine: m3, program: etcd }, count: 3 }
  - { at: 41s, response: served, status: 200, body: green }
  - { at: 44s, members: [m1, m2, m3], on: m1 }
story:
  - step: 1
    say: m1 leads, m2 and m3 follow. All three store the colour green.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: An operator removes m3. m3 learns of it, and its etcd ends.
    when: { kind: action.applied, does.id: remove }
    clauses:
      - { text: its etcd ends, when: { kind: process.exited, machine: m3 } }
  - step: 3
    say: m3 is started again. It finds out that it was removed, and ends.
    when: { kind: process.started, machine: m3, program: etcd }
    clauses:
      - { text: and ends, when: { kind: process.exited, machine: m3 } }
  - step: 4
    say: The operator adds m3 again. It gets a new id, but on its disk there is still the old one.
    when: { kind: action.applied, does.id: add }
  - step: 5
    say: So m3 ends once more.
    when: { kind: process.started, machine: m3, program: etcd }
    clauses:
      - { text: m3 ends, when: { kind: process.exited, machine: m3 } }
  - step: 6
    say: Its disk is emptied. Now m3 starts as a new member and gets all data from the others.
    when: { kind: action.applied, does.kind: wipe }
    clauses:
      - { text: gets all data, when: { kind: client.responded, id: served, body: { contains: green } } }
remember: Removed is for ever. The machine can come back only as a new member, with an empty disk.
ends: 45s
