title: Discovery cannot replace a member of a running cluster
description: The discovery URL bootstrapped the cluster. Why not use it to reconfigure the cluster too?
source: Flatcar cluster discovery, "Existing clusters"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { size: 3 }
cluster: { size: 5, boot-at: [0s, 1s, 2s, 15s, 22s], user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 12s, crash: { machine: m3, disk: wiped } }
  - { at: 20s, curl: { url: "https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3/c6e7b570fbaf7827", method: DELETE }, as: deregister }
  - { at: 28s, get: { key: /a, from: m5, api: v2 }, as: unserved }
  - { at: 28s, put: { key: /a, value: "1", from: m1, api: v2 }, as: others }
  - { at: 30s, curl: { url: "http://10.10.10.1:2379/v2/members", from: m1 }, as: list }
expect:
  - { by: 12s, members: [m1, m2, m3], on: m1 }
  - { by: 19s, since: 12s, event: { kind: link.dropping, to: m3, reason: host-down } }
  - { at: 19s, journal: falling back to proxy, on: m4 }
  - { at: 21s, response: deregister, status: 200 }
  # One token bootstraps two clusters, which is the failure that this scenario demonstrates.
  - { by: 25s, violated: discovery-size-respected }
  - { by: 25s, violated: one-bootstrap-per-token }
  - { by: 25s, violated: one-cluster-per-token }
  - { at: 29s, response: others, status: 201 }
  - { at: 31s, response: list, status: 200, body: { contains: "http://10.10.10.3:2380" } }
  - { at: 34s, members: [m1, m2, m3], on: m1 }
  - { never: { event: { kind: server.listening, machine: m5 } } }
  - { at: 34s, response: unserved, failure: total-timeout }
  - { at: 34s, diagnosis: split-brain, on: m5 }
narration:
  - step: 1
    text: m1, m2 and m3 have bootstrapped through a discovery URL. m3 fails and loses its disk.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: To replace m3, an operator boots m4 with the same discovery URL. Three members are still registered, so m4 becomes a proxy.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: m4 becomes a proxy, when: { kind: proxy.started, machine: m4 } }
  - step: 3
    text: The operator deletes m3's registration. The members do not notice, because they never read the discovery URL again.
    when: { kind: action.applied, action.id: deregister }
    claims: [flatcar/no-reconfiguration]
  - step: 4
    text: Now m5 registers as the third member. It bootstraps a new cluster, with m1 and m2 in its member list.
    when: { kind: machine.powered-on, machine: m5 }
    clauses:
      - { text: It bootstraps a new cluster, when: { kind: cluster.bootstrapped, machine: m5 } }
  - step: 5
    text: m1 and m2 have a different cluster ID, so they reject m5's messages.
    when: { kind: journal.line, machine: m5, text: { contains: cluster ID mismatch } }
  - step: 6
    text: m5 has no leader, so it serves no clients. m1 and m2 still have the failed m3 in their member list.
    when: { kind: action.applied, action.id: unserved }
    clauses:
      - { text: serves no clients, when: { kind: client.failed, id: unserved } }
takeaway: Discovery only bootstraps a cluster. To change its members, use runtime reconfiguration.
duration: 34s
