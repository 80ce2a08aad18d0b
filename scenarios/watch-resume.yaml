title: A program comes back, and the changes it missed are gone
why: A program copies each change of a key. Can it go on where it was after a night off?
source: etcd 3.4.23 as measured
edition: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: shop, private-ipv4: 10.10.10.11, bare: true }
  - { name: copier, private-ipv4: 10.10.10.12, bare: true }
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
  - { at: 15s, do: { etcdctl: { run: watch /stock, via: copier, to: m3 } }, as: first-day }
  - { at: 16s, do: { etcdctl: { run: put /stock 100, via: shop, to: m1 } }, as: hundred }
  - { at: 18s, do: { hang-up: first-day } }
  - { at: 20s, do: { etcdctl: { run: put /stock 80, via: shop, to: m1 } }, as: eighty }
  - { at: 21s, do: { etcdctl: { run: put /stock 60, via: shop, to: m1 } }, as: sixty }
  - { at: 22s, do: { etcdctl: { run: put /stock 40, via: shop, to: m1 } }, as: forty }
  - { at: 23s, do: { etcdctl: { run: compaction 5, via: shop, to: m1 } }, as: forget }
  # 100 was revision 2.
  - { at: 26s, do: { etcdctl: { run: watch /stock --rev=3, via: copier, to: m3 } }, as: go-on }
  - { at: 29s, do: { etcdctl: { run: get /stock, via: copier, to: m3 } }, as: read-all }
  - { at: 29.5s, do: { etcdctl: { run: watch /stock --rev=6, via: copier, to: m3 } }, as: anew }
  - { at: 31s, do: { etcdctl: { run: put /stock 20, via: shop, to: m1 } }, as: twenty }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 17s, response: first-day, output: "PUT\n/stock\n100\n" }
  - { at: 24s, response: forget, exit: 0, output: compacted revision 5 }
  - { by: 28s, response: go-on, exit: 5, output: required revision has been compacted }
  - { at: 30s, response: read-all, output: "/stock\n40\n" }
  - { by: 32s, response: anew, output: "PUT\n/stock\n20\n" }
story:
  - step: 1
    say: A program watches /stock and copies each change into its own database.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: It is switched off for a night. Meanwhile the stock changes again and again, and an operator tells etcd to delete the old history.
    when: { kind: action.applied, does.kind: hang-up }
  - step: 3
    say: The program comes back and asks for all changes since the last one that it saw.
    when: { kind: action.applied, does.id: go-on }
  - step: 4
    say: etcd refuses, because that history is gone. A program that ignores this error keeps wrong numbers for ever.
    when: { kind: etcdctl.exited, id: go-on }
  - step: 5
    say: So it reads the whole stock once, and then watches from the revision of that answer on.
    when: { kind: action.applied, does.id: read-all }
remember: Read everything once, then watch from there. Be ready to begin again.
ends: 33s
