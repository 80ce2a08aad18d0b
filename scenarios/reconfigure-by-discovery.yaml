title: A token is no way to replace a member
why: The token has made the cluster. So why not change the cluster by its token?
source: Flatcar cluster discovery, "Existing clusters"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 2s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 15s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boots: 22s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 12s, do: { crash: { machine: m3, disk: wiped } } }
  - { at: 20s, do: { curl: { url: "https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3/c6e7b570fbaf7827", method: DELETE } }, as: strike }
  - { at: 28s, do: { get: { key: /a, via: m5 } }, as: unserved }
  - { at: 28s, do: { put: { key: /a, value: "1", via: m1 } }, as: others }
  - { at: 30s, do: { curl: { url: "http://10.10.10.1:2379/v2/members", via: m1 } }, as: list }
expect:
  - { by: 14s, members: [m1, m2, m3], on: m1 }
  - { at: 19s, journal: falling back to proxy, on: m4 }
  - { at: 21s, response: strike, status: 200 }
  # Two sets of founders under one token: this is what the story warns of.
  - { by: 25s, violated: discovery-size-respected }
  - { at: 29s, response: others, status: 201 }
  - { at: 31s, response: list, status: 200, body: "http://10.10.10.3:2380" }
  - { at: 34s, members: [m1, m2, m3], on: m1 }
  - { never: { event: { kind: server.listening, machine: m5 } } }
  - { at: 34s, response: unserved, failure: total-timeout }
  - { at: 34s, diagnosis: split-brain, on: m5 }
story:
  - step: 1
    say: m1, m2 and m3 have become a cluster by their token. m3 dies, and its disk with it.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: An operator boots m4 with the same token, to replace m3. The list has three addresses, dead or not, so m4 becomes a proxy.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: m4 becomes a proxy, when: { kind: proxy.started, machine: m4 } }
  - step: 3
    say: The operator deletes m3's address from the token's list. The members do not notice, for they never read it again.
    when: { kind: action.applied, does.id: strike }
  - step: 4
    say: Now m5 finds a free place. It believes that it starts a new cluster together with m1 and m2.
    when: { kind: machine.powered-on, machine: m5 }
    clauses:
      - { text: it starts a new cluster, when: { kind: cluster.bootstrapped, machine: m5 } }
  - step: 5
    say: m1 and m2 belong to the old cluster, and ignore what m5 sends.
    when: { kind: journal.line, machine: m5, text: { contains: cluster ID mismatch } }
  - step: 6
    say: m5 has no leader, so it answers no client. m1 and m2 still have the dead m3 on their list of members.
    when: { kind: action.applied, does.id: unserved }
    clauses:
      - { text: answers no client, when: { kind: client.failed, id: unserved } }
remember: A token starts a cluster. It cannot change one.
ends: 34s
