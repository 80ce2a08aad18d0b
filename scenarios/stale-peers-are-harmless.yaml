title: Stale peer addresses at the discovery URL are harmless
description: Half of the registered peer addresses belong to machines that are gone. Can a new machine still join?
source: CoreOS cluster discovery, "Existing Clusters"
etcd-version: "0.4"
# The seed decides which peer address is tried first. The narration assumes this seed.
seed: "5"
fixed-seed: true
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, machine-id: c72c63ffce6680737ea2b670456aaacd, boot-at: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, machine-id: f7a93d1f0cd4d318c9ad0b624afb9cf9, boot-at: 6s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boot-at: 30s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { crash: m4 } }
  - { at: 17s, do: { curl: { url: "http://10.10.10.1:7001/v2/admin/machines/f7a93d1f0cd4d318c9ad0b624afb9cf9", method: DELETE, from: m1 } }, as: out-4 }
  - { at: 20s, do: { crash: m3 } }
  - { at: 22s, do: { curl: { url: "http://10.10.10.1:7001/v2/admin/machines/c72c63ffce6680737ea2b670456aaacd", method: DELETE, from: m1 } }, as: out-3 }
  - { at: 38s, do: { put: { key: /message, value: hello, from: m5, redirects: 1 } }, as: write }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3, m4] }
  - { at: 24s, response: out-4, status: 200 }
  - { at: 24s, response: out-3, status: 200 }
  - { never: { event: { kind: raft.applied, machine: m4 } }, from: 15s }
  - { at: 29s, registry: [m1, m2, m3, m4], members: [m1, m2], on: m1 }
  - { by: 37s, journal: i/o timeout, on: m5, source: etcd }
  - { by: 37s, leader: m1, followers: [m2, m5] }
  - { at: 37s, members: [m1, m2, m5], on: m5 }
  - { at: 39s, response: write, status: 201 }
  - { at: 39s, registry: [m1, m2, m3, m4, m5] }
  - { always: { leaders: [m1] }, from: 5s }
  - { always: { event: { kind: discovery.failed }, count: 0 } }
  - { never: { diagnosis: stale-token } }
narration:
  - step: 1
    text: m1, m2, m3 and m4 form a cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m4 and m3 are powered off, and an operator removes them from the cluster.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: Their peer addresses stay registered until the TTL (time to live) of 7 days runs out. A new machine finds them there.
    when: { kind: machine.powered-on, machine: m5 }
  - step: 4
    text: Each stale address that it tries costs a timeout of 1.35 seconds.
    when: { kind: http.failed, machine: m5 }
  - step: 5
    text: One live member is enough. m5 joins the cluster.
    when: { kind: http.requested, machine: m5, path: /join }
    clauses:
      - { text: m5 joins, when: { kind: cluster.join-accepted, machine: m5 } }
takeaway: A new machine needs to reach only one live member. Stale peer addresses only delay it.
duration: 40s
