# One complete scenario for each step type, assertion and time operator. The reference shows them,
# and test/scripts/reference.test.ts runs them.

steps:
  boot: |
    cluster: 3
    steps:
      - { at: 10s, crash: m3 }
      - { at: 20s, boot: m3 }
    expect:
      - { at: 35s, followers: [m3] }
    duration: 35s
  stop: |
    cluster: 3
    steps:
      - { at: 10s, stop: leader, as: old }
    expect:
      - { by: 11s, since: old, event: { kind: raft.became-leader } }
    duration: 15s
  reboot: |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: put /a 1 }
      - { at: 15s, reboot: m1 }
    expect:
      - { by: 30s, since: 15s, event: { kind: machine.powered-on } }
      - { at: 30s, store: { /a: "1" }, on: m1 }
    duration: 30s
  wipe: |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: put /a 1 }
      - { at: 15s, crash: m1, duration: 2s }
      - { at: 16s, wipe: m1 }
    expect:
      - { at: 30s, store: { /a: null }, on: m1 }
    duration: 30s
  pause: |
    cluster: 3
    steps:
      - { at: 10s, pause: leader, as: old, duration: 5s }
    expect:
      - { by: 15s, since: old, event: { kind: raft.became-leader } }
    duration: 20s
  resume: |
    cluster: 1
    steps:
      - { at: 10s, pause: m1 }
      - { at: 12s, etcdctl: { run: put /a 1, to: m1, timeout: 1s }, as: r }
      - { at: 12.5s, resume: m1 }
    expect:
      - { at: 13s, response: r, output: OK }
    duration: 15s
  upgrade: |
    etcd-version: "3.5"
    cluster: 3
    steps:
      - { at: 10s, upgrade: { machine: m1, to: "3.6" } }
      - { at: 20s, upgrade: { machine: m2, to: "3.6" } }
      - { at: 30s, upgrade: { machine: m3, to: "3.6" } }
    expect:
      - { by: 45s, since: 30s, event: { kind: cluster.version-changed, clusterVersion: { contains: "3.6" } } }
    duration: 45s
  crash: |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: put /a 1 }
      - { at: 11s, crash: { machine: m1, disk: unsynced-lost }, duration: 5s }
    expect:
      - { at: 12s, leader: none }
      - { at: 30s, store: { /a: "1" }, on: m1 }
    duration: 30s
  slow-disk: |
    cluster: 1
    steps:
      - { at: 10s, slow-disk: { machine: m1, by: 2s } }
      - { at: 12s, etcdctl: { run: put /a 1, to: m1, timeout: 1s }, as: r }
    expect:
      - { at: 14s, response: r, exit-code: 1 }
    duration: 15s
  full-disk: |
    cluster: 1
    steps:
      - { at: 0s, full-disk: m1 }
    expect:
      - { by: 10s, since: 0s, journal: no space left on device }
    duration: 10s
  corrupt-disk: |
    cluster: 3
    steps:
      - { at: 10s, etcdctl: put /a 1 }
      - { at: 15s, crash: m3, duration: 2s }
      - { at: 16s, corrupt-disk: m3 }
    expect:
      - { by: 40s, exit-code: 1, on: m3 }
      - { at: 40s, healthy: false }
    duration: 40s
  kill: |
    cluster: 1
    steps:
      - { at: 10s, kill: m1 }
    expect:
      - { at: 15s, leader: none }
      - { at: 25s, leader: m1 }
    duration: 25s
  start: |
    machines:
      - { name: m1, private-ipv4: 10.10.10.1, bare: true }
    steps:
      - { at: 1s, start: { machine: m1, flags: [--name=m1] } }
    expect:
      - { at: 5s, leader: m1 }
    duration: 5s
  clock-skew: |
    etcd-version: "3.5"
    cluster: { size: 1, flags: [--enable-v2] }
    steps:
      - { at: 10s, put: { key: /a, value: "1", ttl: 60, to: m1, api: v2 } }
      - { at: 11s, clock-skew: { machine: m1, by: 2m } }
    expect:
      - { by: 15s, since: 11s, event: { kind: store.expired, key: /a } }
    duration: 15s
  select: |
    cluster: 3
    steps:
      - { at: 10s, select: { role: follower, as: chosen } }
      - { at: 11s, reboot: chosen }
    expect:
      - { at: 30s, followers: [chosen] }
    duration: 30s
  bug: |
    cluster: 3
    steps:
      - { at: 0s, bug: read-without-index }
      - { at: 10s, etcdctl: put /a 1 }
      - { at: 11s, partition: [[m1], [m2, m3]] }
      - { at: 15s, etcdctl: { run: put /a 2, to: m2, timeout: 1s }, as: write }
      - { at: 16s, etcdctl: { run: get /a, to: m1, timeout: 1s }, as: r }
    expect:
      - { at: 18s, response: r, output: "/a\n1" }
      - { at: 18s, violated: revisions-increase }
    duration: 18s
  partition: |
    cluster: 3
    steps:
      - { at: 10s, partition: [[m1], [m2, m3]] }
      - { at: 15s, etcdctl: { run: put /a 1, to: m1, timeout: 1s }, as: minority }
      - { at: 15s, etcdctl: { run: put /a 2, to: m2, timeout: 1s }, as: majority }
    expect:
      - { at: 17s, response: minority, exit-code: 1 }
      - { at: 17s, response: majority, output: OK }
    duration: 17s
  isolate: |
    cluster: 3
    steps:
      - { at: 10s, isolate: leader, as: old, duration: 5s }
    expect:
      - { by: 15s, since: old, event: { kind: raft.became-leader } }
      - { at: 25s, followers: [old] }
    duration: 25s
  partition-oneway: |
    cluster: 3
    steps:
      - { at: 10s, partition-oneway: { from: leader, to: "*" } }
    expect:
      - { by: 15s, since: 10s, event: { kind: raft.became-leader } }
    duration: 15s
  firewall: |
    cluster: 1
    steps:
      - { at: 10s, firewall: { to: m1, port: 2379, action: reject } }
      - { at: 11s, curl: { url: "http://10.10.10.1:2379/health" }, as: r }
    expect:
      - { at: 12s, response: r, failure: refused }
    duration: 12s
  stop-faults: |
    cluster: 3
    steps:
      - { at: 10s, isolate: m1 }
      - { at: 15s, stop-faults: true }
    expect:
      - { at: 30s, healthy: true }
    duration: 30s
  heal: |
    cluster: 3
    steps:
      - { at: 10s, isolate: m1 }
      - { at: 15s, heal: true }
      - { at: 25s, etcdctl: { run: put /a 1, to: m1, timeout: 1s }, as: r }
    expect:
      - { at: 26s, response: r, output: OK }
    duration: 26s
  delay: |
    cluster: 1
    steps:
      - { at: 10s, delay: { from: m1, to: operator, by: 2s } }
      - { at: 12s, etcdctl: { run: get /a, timeout: 1s }, as: r }
    expect:
      - { at: 20s, response: r, exit-code: 1 }
    duration: 20s
  hold: |
    cluster: 3
    steps:
      - { at: 10s, hold: { from: [m2, m3], to: m1, replay: 100ms }, duration: 500ms }
      - { at: 10s, etcdctl: { run: put /a 1, to: m1 }, as: r }
    expect:
      - { at: 12s, since: 10.5s, event: { kind: kv.changed, machine: m1 } }
      - { at: 12s, response: r, output: OK }
    duration: 12s
  packet-loss: |
    cluster: 3
    steps:
      - { at: 10s, packet-loss: { from: "*", to: "*", rate: 5% } }
      - { at: 12s, etcdctl: { run: put /a 1, to: m1 }, as: r }
    expect:
      - { by: 20s, since: 10s, event: { kind: link.dropping } }
      - { at: 20s, response: r, output: OK }
    duration: 20s
  duplicate: |
    cluster: 3
    steps:
      - { at: 10s, duplicate: { from: "*", to: "*", rate: 50% }, duration: 5s }
      - { at: 11s, workload: { for: 1s } }
    expect:
      - { at: 15s, event: { kind: fault.healed } }
      - { at: 20s, linearizable: true }
    duration: 20s
  reorder: |
    cluster: 3
    steps:
      - { at: 10s, reorder: { from: "*", to: "*", rate: 50%, by: 20ms }, duration: 5s }
      - { at: 11s, workload: { for: 1s } }
    expect:
      - { at: 15s, event: { kind: fault.healed } }
      - { at: 20s, linearizable: true }
    duration: 20s
  drop-message: |
    # The next heartbeat repairs the loss. With other seeds, it may come within 15ms.
    fixed-seed: true
    cluster: 2
    steps:
      - { at: 10s, etcdctl: { run: put /a 1, from: leader }, as: w }
      - { at: 10s, when: { kind: raft.appended }, drop-message: { from: leader, to: follower } }
    expect:
      - { never: { response: w, exit-code: 0 }, until: 10.015s }
      - { at: 11s, response: w, output: OK }
    duration: 15s
  reset-connections: |
    cluster: 1
    steps:
      - { at: 10s, curl: { url: "http://10.10.10.1:2379/v3/watch", method: POST, body: '{"create_request": {"key": "YQ=="}}', timeout: 1m }, as: w }
      - { at: 12s, reset-connections: m1 }
    expect:
      - { at: 13s, response: w, failure: reset }
    duration: 13s
  half-open: |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: watch /a, as: w }
      - { at: 12s, half-open: m1 }
      - { at: 13s, etcdctl: put /a blue }
    expect:
      - { never: { event: { kind: etcdctl.output, id: w } } }
    duration: 14s
  dns: |
    cluster: { size: 1, bootstrap: dns }
    steps:
      - { at: 0s, dns: { state: silent, from: m1 }, duration: 5s }
    expect:
      - { by: 5s, on: m1, journal: "lookup _etcd-server._tcp.example.com: i/o timeout" }
      - { at: 20s, healthy: true }
    duration: 20s
  idle-drop: |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: watch /a, as: w }
      - { at: 12s, idle-drop: operator, duration: 5s }
      - { at: 13s, etcdctl: put /a blue }
    expect:
      - { never: { event: { kind: etcdctl.output, id: w } } }
    duration: 14s
  expire: |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: lease grant 60, as: session }
      - { at: 11s, etcdctl: put /lock/a 1 --lease=$session }
      - { at: 12s, expire: { lease-of: /lock/ } }
    expect:
      - { at: 13s, store: { /lock/a: null }, on: m1 }
    duration: 13s
  app-call: |
    cluster: 1
    steps:
      - { at: 10s, when: { kind: app.requested }, kill: event-peer }
      - { at: 11s, app-call: { event: app.requested, from: operator, to: m1, method: GET, path: /version, type: unary } }
    expect:
      - { at: 12s, event: { kind: process.exited, machine: m1, signal: SIGKILL } }
    duration: 12s
  host: |
    cluster: 1
    steps:
      - { at: 10s, host: { host: m1, state: hanging } }
      - { at: 11s, curl: { url: "http://10.10.10.1:2379/health", timeout: 1s }, as: r }
    expect:
      - { at: 13s, response: r, failure: total-timeout }
    duration: 13s
  discovery: |
    etcd-version: "0.4"
    cluster: { size: 1, bootstrap: discovery, boot-at: 5s }
    steps:
      - { at: 1s, discovery: refusing }
    expect:
      - { by: 30s, since: 5s, exit-code: 1, on: m1 }
    duration: 30s
  drop-response: |
    etcd-version: "3.5"
    cluster: { size: 3, flags: [--enable-v2] }
    steps:
      - { at: 10s, drop-response: { from: operator, method: PUT, path: /v2/keys/a } }
      - { at: 11s, put: { key: /a, value: "1", from: operator, to: m1, api: v2 }, as: w }
    expect:
      - { at: 17s, response: w, failure: reset }
      - { at: 17s, store: { /a: "1" }, on: m1 }
    duration: 17s
  delay-response: |
    cluster: 1
    steps:
      - { at: 10s, delay-response: { from: operator, method: GET, path: /health, by: 2s } }
      - { at: 11s, curl: { url: "http://10.10.10.1:2379/health" }, as: r }
    expect:
      - { never: { response: r, status: 200 }, until: 12.9s }
      - { at: 14s, response: r, status: 200 }
    duration: 14s
  put: |
    cluster: 3
    steps:
      - { at: 10s, put: { key: /a, value: "1" } }
      - { at: 11s, put: { key: /a, value: "2", prev-exist: false, to: m2 }, as: second }
    expect:
      - { at: 12s, response: second, output: { contains: compare failed } }
      - { at: 12s, store: { /a: "1" }, on: m3 }
    duration: 12s
  get: |
    cluster: 3
    steps:
      - { at: 10s, put: { key: /a, value: blue } }
      - { at: 11s, get: { key: /a, to: follower }, as: r }
    expect:
      - { at: 12s, response: r, value: blue }
    duration: 12s
  delete: |
    etcd-version: "3.5"
    cluster: { size: 3, flags: [--enable-v2] }
    steps:
      - { at: 10s, put: { key: /a, value: blue, api: v2 } }
      - { at: 11s, delete: { key: /a, api: v2 } }
    expect:
      - { at: 12s, store: { /a: null }, on: m3 }
    duration: 12s
  watch: |
    cluster: 3
    steps:
      - { at: 10s, watch: { key: /a, to: m2 }, as: w }
      - { at: 11s, put: { key: /a, value: blue, to: m1 } }
    expect:
      - { at: 12s, response: w, value: blue }
    duration: 12s
  curl: |
    cluster: 3
    steps:
      - { at: 10s, curl: { url: "http://10.10.10.1:2379/readyz" }, as: r }
    expect:
      - { at: 11s, response: r, status: 200 }
    duration: 11s
  etcdctl: |
    cluster: 3
    steps:
      - { at: 10s, etcdctl: lease grant 5, as: lease }
      - { at: 11s, etcdctl: put /job worker --lease=$lease }
      - { at: 12s, etcdctl: { run: get /job, to: m2 }, as: r }
    expect:
      - { at: 13s, response: r, output: "/job\nworker" }
      - { at: 20s, store: { /job: null }, on: m2 }
    duration: 20s
  etcdutl: |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: { run: snapshot save backup.db, from: m1 } }
      - { at: 12s, etcdutl: { run: snapshot restore backup.db --data-dir=/var/lib/restored, from: m1 } }
    expect:
      - { at: 15s, event: { kind: snapshot.restored } }
    duration: 15s
  raw-request: |
    cluster: 1
    steps:
      - { at: 10s, raw-request: { to: "10.10.10.1:2379", path: /version }, as: r }
    expect:
      - { at: 11s, response: r, body: { contains: etcdserver } }
    duration: 11s
  send: |
    cluster: 1
    steps:
      - { at: 10s, raw-request: { to: "10.10.10.1:2379", method: POST, path: /etcdserverpb.Watch/Watch, headers: [[":scheme", http]], grpc: true, body: "[]", open: true }, as: w, allow-failure: true }
      - { at: 11s, send: { to: w, grpc: true, body: '[{"createRequest": {"key": "/a"}}]' } }
    expect:
      - { by: 12s, since: 11s, event: { kind: client.chunk, id: w } }
    duration: 12s
  disconnect: |
    etcd-version: "3.5"
    cluster: { size: 3, flags: [--enable-v2] }
    steps:
      - { at: 10s, raw-request: { to: "10.10.10.1:2379", path: "/v2/keys/a?wait=true" }, as: w, allow-failure: true }
      - { at: 11s, disconnect: w }
      - { at: 12s, put: { key: /a, value: blue, to: m1, api: v2 } }
    expect:
      - { never: { event: { kind: client.responded, id: w } } }
    duration: 13s
  join: |
    cluster: 3
    steps:
      - { at: 10s, join: m4 }
      - { at: 20s, join: { machine: m5, learner: true } }
    expect:
      - { at: 19s, healthy: true }
      - { at: 30s, members: [m1, m2, m3, m4, m5] }
    duration: 30s
  promote: |
    cluster: 3
    steps:
      - { at: 10s, join: { machine: m4, learner: true } }
      - { at: 11s, promote: m4 }
    expect:
      - { by: 25s, event: { kind: member.promoted, machine: m4 } }
    duration: 25s
  remove-member: |
    cluster: 3
    steps:
      - { at: 10s, remove-member: m1 }
    expect:
      - { at: 20s, members: [m2, m3] }
    duration: 20s
  replace-member: |
    cluster: 3
    steps:
      - { at: 10s, replace-member: m2, duration: 10s }
    expect:
      - { at: 19s, members: [m1, m3] }
      - { at: 30s, members: [m1, m2, m3], healthy: true }
    duration: 30s
  audit: |
    cluster: 3
    steps:
      - { at: 10s, crash: leader, duration: 2s }
      - { at: 12s, audit: { min-members: 3 } }
    expect:
      - { by: 30s, event: { kind: workload.finished } }
    duration: 30s
  workload: |
    cluster: 3
    steps:
      - { at: 10s, workload: { for: 1s, mix: { kv: 4, txn: 2, watch: 1 } } }
      - { at: 10.5s, crash: leader, duration: 2s }
    expect:
      - { by: 30s, since: 10s, event: { kind: workload.finished } }
      - { at: 30s, linearizable: true }
    duration: 30s
  backup-disk: &backup |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: put /a 1 }
      - { at: 11s, crash: m1, duration: 5s }
      - { at: 12s, backup-disk: m1 }
      - { at: 13s, wipe: m1 }
      - { at: 14s, restore-disk: m1 }
    expect:
      - { at: 30s, store: { /a: "1" }, on: m1 }
    duration: 30s
  restore-disk: *backup
  move-dir: |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: put /a 1 }
      - { at: 11s, kill: m1 }
      - { at: 12s, move-dir: { machine: m1, path: m1.etcd, new-path: m1.old } }
    expect:
      - { at: 30s, store: { /a: null }, on: m1 }
    duration: 30s
  copy-dir: |
    cluster: 1
    steps:
      - { at: 10s, etcdctl: put /a 1 }
      - { at: 11s, kill: m1 }
      - { at: 12s, copy-dir: { machine: m1, path: m1.etcd, new-path: m1.copy } }
      - { at: 13s, move-dir: { machine: m1, path: m1.etcd, new-path: m1.old } }
      - { at: 14s, move-dir: { machine: m1, path: m1.copy, new-path: m1.etcd } }
    expect:
      - { at: 30s, store: { /a: "1" }, on: m1 }
    duration: 30s

assertions:
  healthy: |
    cluster: 3
    steps:
      - { at: 10s, isolate: follower, duration: 5s }
    expect:
      - { never: { healthy: true }, since: 10s, until: 14s }
      - { by: 25s, since: 15s, healthy: true }
    duration: 25s
  quorum: |
    cluster: 3
    steps:
      - { at: 10s, crash: m1, duration: forever }
      - { at: 20s, pause: m2, duration: 2s }
    expect:
      - { always: { quorum: true }, since: 10s, until: 19s }
      - { at: 21s, quorum: false }
    duration: 30s
  leader: |
    cluster: 3
    steps:
      - { at: 10s, crash: followers }
    expect:
      - { at: 9s, leader: any }
      - { at: 15s, leader: none }
    duration: 15s
  leaders: |
    cluster: 3
    steps:
      - { at: 10s, isolate: leader, as: old }
    expect:
      - { at: 10.5s, leaders: [old] }
    duration: 11s
  followers: |
    cluster: 3
    steps:
      - { at: 10s, crash: leader, as: old, duration: 5s }
    expect:
      - { at: 30s, followers: [old] }
    duration: 30s
  members: |
    cluster: 3
    steps:
      - { at: 15s, etcdctl: { run: member remove $m3, to: m1 } }
    expect:
      - { at: 20s, members: [m1, m2], on: m2 }
    duration: 20s
  registry: |
    etcd-version: "0.4"
    cluster: { size: 1, bootstrap: discovery, boot-at: 5s }
    expect:
      - { at: 10s, registry: [m1] }
    duration: 10s
  discovery-state: |
    etcd-version: "0.4"
    cluster: { size: 1, bootstrap: discovery, boot-at: 5s }
    expect:
      - { at: 4s, discovery-state: none }
      - { at: 10s, discovery-state: started }
    duration: 10s
  journal: |
    cluster: 3
    expect:
      - { at: 10s, journal: ready to serve client requests, on: m1 }
      - { never: { journal: { matches: "panic|fatal" } } }
    duration: 10s
  exit-code: |
    cluster: { size: 1, flags: [--no-such-flag] }
    expect:
      - { by: 10s, exit-code: 2, on: m1 }
    duration: 10s
  response: |
    cluster: 3
    steps:
      - { at: 10s, etcdctl: put /a 1, as: write }
      - { at: 11s, etcdctl: get /a --print-value-only, as: read }
      - { at: 10s, put: { key: /b, value: "2" }, repeat: 5, every: 200ms, as: writes }
    expect:
      - { at: 12s, response: write }
      - { at: 12s, response: writes, max-outage: 500ms }
      - { at: 12s, response: read, output: "1" }
    duration: 12s
  store: |
    cluster: 3
    steps:
      - { at: 10s, etcdctl: put /a 1 }
      - { at: 12s, etcdctl: del /a }
    expect:
      - { at: 11s, store: { /a: "1" }, on: followers }
      - { at: 13s, store: { /a: null }, on: followers }
    duration: 13s
  violated: |
    cluster: 2
    bugs: [half-is-a-majority]
    steps:
      - { at: 10s, partition: [[m1], [m2]] }
    expect:
      - { at: 20s, violated: raft-quorum }
    duration: 20s
  holds: |
    cluster: 3
    steps:
      - { at: 10s, isolate: leader, duration: 5s }
    expect:
      - { at: 20s, holds: election-safety }
    duration: 20s
  diagnosis: |
    cluster: 3
    steps:
      - { at: 10s, crash: followers }
      - { at: 15s, etcdctl: put /a 1, allow-failure: true }
    expect:
      - { at: 30s, diagnosis: quorum-lost }
    duration: 30s
  linearizable: |
    cluster: 3
    steps:
      - { at: 10s, workload: { for: 1s } }
      - { at: 10.5s, isolate: leader, duration: 3s }
    expect:
      - { at: 20s, linearizable: true }
    duration: 20s
  event: |
    cluster: 3
    steps:
      - { at: 10s, crash: leader }
    expect:
      - { by: 15s, since: 10s, event: { kind: raft.became-leader }, count: 1 }
    duration: 15s

operators:
  at: |
    cluster: 3
    steps:
      - { at: 10s, etcdctl: put /a 1 }
    expect:
      - { at: 11s, store: { /a: "1" }, on: m3 }
    duration: 11s
  by: |
    cluster: 3
    steps:
      - { at: 10s, crash: leader, as: fault }
    expect:
      - { by: 15s, since: fault, leader: any }
    duration: 15s
  always: |
    cluster: 3
    steps:
      - { at: 10s, crash: follower, as: fault, duration: 5s }
    expect:
      - { always: { leader: any }, since: fault }
    duration: 25s
  never: |
    cluster: 3
    steps:
      - { at: 10s, isolate: follower, as: fault, duration: 10s }
    expect:
      - { never: { event: { kind: raft.became-leader } }, since: fault }
    duration: 30s
