title: One request stops three of four members
why: A cluster survives the loss of a machine. Does it survive a typing mistake?
source: etcd 3.4.23 as measured
edition: "3.4"
seed: "1"
any-seed: false
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
steps:
  # m1 has been asking for votes for a while when m2 starts. So it leads, whatever the seed.
  - at: 0s
    do: &start-m1
      start:
        machine: m1
        env: &cluster { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380" }
        args: [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 3.5s
    do: &start-m2
      start:
        machine: m2
        env: *cluster
        args: [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 6s
    do: &start-m3
      start:
        machine: m3
        env: *cluster
        args: [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - at: 6s
    do: &start-m4
      start:
        machine: m4
        env: *cluster
        args: [--name, m4, --listen-peer-urls, &p4 "http://10.10.10.4:2380", --initial-advertise-peer-urls, *p4, --listen-client-urls, &c4 "http://10.10.10.4:2379", --advertise-client-urls, *c4]
  - { at: 12s, do: { etcdctl: { run: put /colour green, via: m1 } }, as: before }
  - at: 15s
    do: { curl: { url: "http://10.10.10.1:2379/v3/cluster/member/update", via: m1, method: POST, body: '{"ID": "5571709853545074917", "peerURLs": ["10.10.10.4:2380"]}' } }
    as: move
  - { at: 18s, do: *start-m1 }
  - { at: 18s, do: *start-m2 }
  - { at: 18s, do: *start-m3 }
expect:
  - { at: 11s, leader: any }
  - { by: 17s, on: m1, journal: "newURLs [10.10.10.4:2380] should never fail" }
  - { by: 17s, event: { kind: process.exited, machine: m1, program: etcd } }
  - { by: 17s, event: { kind: process.exited, machine: m2, program: etcd } }
  - { by: 17s, event: { kind: process.exited, machine: m3, program: etcd } }
  - { at: 24s, event: { kind: process.exited, machine: m4, program: etcd }, count: 0 }
  - { at: 24s, event: { kind: process.exited, machine: m1, program: etcd }, count: 2 }
story:
  - step: 1
    say: Four members work well together.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: m4 has a new address. A script tells the cluster, but writes 10.10.10.4:2380 without http:// in front. etcd accepts it.
    when: { kind: action.applied, does.id: move }
  - step: 3
    say: m1, m2 and m3 end, one after the other. Only m4, the member with the wrong address, goes on.
    when: { kind: process.exited, program: etcd }
  - step: 4
    say: The operator starts the three again. The wrong address is in their log, and whoever reads it there ends again. No majority is left, so only a backup helps.
    when: { kind: process.started, machine: m1, program: etcd }
remember: A single request can end a cluster. Change members with `etcdctl`, and keep backups.
ends: 25s
