title: A fourth machine becomes a proxy, then fails after a reboot
description: A cluster has reached its initial size, and one more machine boots with the same config.
source: Flatcar cluster discovery, "New clusters"
etcd-version: "3.5"
# With other seeds, the proxy may try the dead m3 first and respond late.
seed: "1"
fixed-seed: true
start: 2022-08-10T14:00:00Z
discovery: { size: 3 }
cluster: { size: 4, boot-at: [0s, 1s, 2s, 20s], user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 15s, crash: m3 }
  - { at: 30s, put: { key: /message, value: hello, from: m4, api: v2 }, as: through-proxy }
  - { at: 40s, reboot: m4 }
expect:
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { by: 19s, since: 15s, event: { kind: link.dropping, to: m3, reason: host-down } }
  - { at: 60s, members: [m1, m2, m3], on: m1 }
  - { at: 25s, registry: [m1, m2, m3] }
  - { at: 25s, journal: "falling back to proxy", on: m4 }
  - { at: 31s, response: through-proxy, status: 201 }
  - { at: 31s, store: { /message: hello }, on: m2 }
  - { at: 50s, journal: "invalid datadir; both member and proxy directories exist", on: m4 }
  - { always: discovery-size-respected }
  - { at: 60s, diagnosis: full-cluster, on: m4 }
narration:
  - step: 1
    text: The discovery URL was created with size=3, and m1, m2 and m3 have bootstrapped the cluster. m3 loses power, but stays in the member list.
    when: { kind: machine.powered-on, machine: m1 }
    claims: [flatcar/healthy-member-list]
    collapse: true
  - step: 2
    text: A fourth machine boots. Three members are registered, so the cluster is full, although one of them is down.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: the cluster is full, when: { kind: discovery.failed, machine: m4 } }
  - step: 3
    text: m4 falls back to proxy mode. A proxy stores no data and does not vote. It forwards HTTP requests to a member.
    when: { kind: proxy.started, machine: m4 }
    claims: [flatcar/later-machines-are-proxies]
    clauses:
      - { text: forwards HTTP requests, when: { kind: client.responded, id: through-proxy } }
  - step: 4
    text: After a reboot, m4's etcd fails to start. Its data directory holds both a member directory, left by the join attempt, and a proxy directory.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: fails to start, when: { kind: journal.line, machine: m4, text: { contains: invalid datadir } } }
takeaway: Up to etcd 3.5, a machine beyond the initial cluster size becomes a proxy by default. It never replaces a failed member.
duration: 60s
