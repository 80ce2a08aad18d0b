title: Updates to one key exceed the database quota
description: An application keeps one small key up to date. How can that fill the database?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
hosts: [app]
steps:
  # m1 is already campaigning when m2 starts, so m1 becomes the leader with any seed.
  - at: 0s
    start:
      machine: m1
      env: &cluster { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", ETCD_QUOTA_BACKEND_BYTES: "40000" }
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
  - at: 15s
    etcdctl: &write
      run: put /status
      from: app
      to: m1
      input: >-
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
        all is well, all is well, all is well, all is well, all is well, all is well, all is well, all is well,
    as: status-1
  - { at: 15.5s, etcdctl: *write, as: status-2 }
  - { at: 16s, etcdctl: *write, as: status-3 }
  - { at: 16.5s, etcdctl: *write, as: status-4 }
  - { at: 17s, etcdctl: *write, as: status-5 }
  - { at: 17.5s, etcdctl: *write, as: status-6 }
  - { at: 18s, etcdctl: *write, as: status-7 }
  - { at: 18.5s, etcdctl: *write, as: status-8 }
  - { at: 19s, etcdctl: *write, as: status-9 }
  - { at: 19.5s, etcdctl: *write, as: status-10, allow-failure: true }
  - { at: 20s, etcdctl: *write, as: status-11 }

  - { at: 24s, etcdctl: { run: put /other 1, from: app, to: m2 }, as: other }
  - { at: 25s, etcdctl: { run: get /other, from: app, to: m2 }, as: read }
  - { at: 27s, etcdctl: { run: del /status, from: app, to: m1 }, as: delete }
  - { at: 28s, etcdctl: { run: put /other 1, from: app, to: m1 }, as: no-help }
  - { at: 31s, etcdctl: { run: compaction 11, from: app, to: m1 }, as: compact }
  - { at: 32s, etcdctl: { run: defrag --cluster, from: app, to: m1 }, as: defrag }
  - { at: 33s, etcdctl: { run: alarm disarm, from: app, to: m1 }, as: disarm }
  - { at: 34s, etcdctl: { run: put /other 1, from: app, to: m1 }, as: works }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 16s, response: status-1, exit-code: 0 }
  - { at: 23s, response: status-11, exit-code: 1, output: { contains: database space exceeded } }
  - { at: 25s, response: other, exit-code: 1, output: { contains: database space exceeded } }
  - { at: 26s, response: read, exit-code: 0 }
  - { at: 28s, response: delete, exit-code: 0, output: "1" }
  - { at: 29s, response: no-help, exit-code: 1 }
  - { at: 32s, response: compact, exit-code: 0 }
  - { at: 33s, response: defrag, exit-code: 0 }
  - { at: 34s, response: disarm, exit-code: 0, output: { contains: NOSPACE } }
  - { at: 35s, response: works, exit-code: 0, output: OK }
narration:
  - step: 1
    text: An application repeatedly writes its status to the same key. The space quota is 40 kB here; the default is 2 GB.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: Soon etcd raises the NOSPACE alarm. It has kept every old revision of the key.
    when: { kind: etcdctl.exited, code: 1 }
  - step: 3
    text: Now etcd rejects puts from all clients. Reads and deletes still work.
    when: { kind: action.applied, action.id: other }
  - step: 4
    text: The operator deletes the key. That frees no space, because the old revisions remain.
    when: { kind: action.applied, action.id: delete }
  - step: 5
    text: Recovery takes three steps. Compaction discards the old revisions, defragmentation shrinks the database file, and then the alarm can be disarmed.
    when: { kind: action.applied, action.id: compact }
takeaway: etcd keeps every revision until it is compacted. Enable auto-compaction.
duration: 36s
