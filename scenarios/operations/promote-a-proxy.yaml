title: Promoting a proxy to a member
description: A proxy stores no data and does not vote. How does it become a member?
source: Flatcar cluster discovery, "Existing clusters"; etcd runtime reconfiguration, "Add a new member"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: &token https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
cluster: { size: 3, boot-at: [0s, 1s, 2s], user-data: user-data/new-cluster.butane.yaml }
machines:
  # etcd on this machine is started and stopped manually, as with systemctl.
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
steps:
  - at: 10s
    start:
      machine: m4
      env: { ETCD_DISCOVERY: *token, ETCD_ENABLE_V2: "true" }
      flags: &m4 [--name, m4, --listen-peer-urls, &p4 "http://10.10.10.4:2380", --initial-advertise-peer-urls, *p4, --listen-client-urls, &c4 "http://10.10.10.4:2379", --advertise-client-urls, *c4]
  - { at: 13s, put: { key: /message, value: hello, from: m4, api: v2 }, as: through-proxy }
  - { at: 15s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, from: m1 }, as: add }
  - { at: 16s, kill: { machine: m4, signal: SIGTERM } }
  - { at: 17s, wipe: m4 }
  - at: 18s
    start:
      machine: m4
      env:
        ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380
        ETCD_INITIAL_CLUSTER_STATE: existing
        ETCD_ENABLE_V2: "true"
      flags: *m4
  - { at: 24s, crash: m3 }
  - { at: 28s, get: { key: /message, from: m4, quorum: true, api: v2 }, as: as-member }
expect:
  - { at: 14s, journal: falling back to proxy, on: m4 }
  - { at: 14s, response: through-proxy, status: 201 }
  - { at: 16s, response: add, output: { contains: added to cluster } }
  - { by: 22s, members: [m1, m2, m3, m4], on: m4 }
  - { at: 22s, diagnosis: full-cluster, on: m4 }
  - { at: 23s, healthy: true, store: { /message: hello }, on: m4 }
  - { always: { healthy: false }, since: 24s, until: 30s }
  - { at: 30s, response: as-member, status: 200, body: { contains: hello } }
  - { at: 30s, registry: [m1, m2, m3] }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m4 boots with the same discovery URL, finds the cluster full and becomes a proxy.
    when: { kind: process.started, machine: m4, program: etcd }
    clauses:
      - { text: becomes a proxy, when: { kind: proxy.started, machine: m4 } }
  - step: 3
    text: Discovery cannot promote m4. An operator first adds its peer address to the cluster's member list.
    when: { kind: action.applied, action.id: add }
  - step: 4
    text: The proxy is stopped and its data directory is wiped. With the proxy's files in it, etcd would not start as a member.
    when: { kind: action.applied, action.kind: kill }
  - step: 5
    text: m4 starts without a discovery URL. It gets all four members in --initial-cluster, and --initial-cluster-state=existing.
    when: { kind: process.started, machine: m4, program: etcd }
    claims: [flatcar/add-with-static-config]
  - step: 6
    text: m3 loses power. The other three are still a majority (a quorum) of the four.
    when: { kind: action.applied, action.kind: crash }
  - step: 7
    text: m4 is part of that quorum. A quorum read through m4 succeeds.
    when: { kind: action.applied, action.id: as-member }
    clauses:
      - { text: succeeds, when: { kind: client.responded, id: as-member, status: 200 } }
takeaway: A proxy joins like any new member. Add it to the member list, wipe its data directory, and restart it.
duration: 30s
