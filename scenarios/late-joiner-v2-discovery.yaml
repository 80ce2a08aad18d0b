title: A late machine becomes a proxy, even if a member is down
description: In etcd 0.4, a fourth machine joins as a member. What happens in etcd 3.5?
source: Flatcar cluster discovery, "New clusters" and "Existing clusters"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
# Uses the same machines and steps as late-joiner.
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 4s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 8s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boot-at: 30s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 15s, do: { put: { key: /before, value: "1", from: m1 } }, as: before }
  - { at: 20s, do: { crash: m3 } }
  - { at: 45s, do: { put: { key: /after, value: "2", from: m4 } }, as: after }
expect:
  - { at: 19s, members: [m1, m2, m3], on: m1 }
  - { at: 44s, leader: any }
  - { never: { followers: [m3] }, from: 20s }
  - { never: { leader: m3 }, from: 20s }
  - { at: 44s, members: [m1, m2, m3], on: m1 }
  - { at: 44s, journal: falling back to proxy, on: m4 }
  - { at: 46s, registry: [m1, m2, m3] }
  - { at: 50s, response: after, status: 201 }
  - { at: 50s, store: { /after: "2" }, on: m2 }
  - { always: discovery-size-respected }
narration:
  - step: 1
    text: The discovery URL was created with size=3. m1, m2 and m3 have bootstrapped the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 loses power. Its registration at the discovery URL never expires.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: A fourth machine boots. Three members are registered, so the cluster is full, although one of them is down.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: the cluster is full, when: { kind: discovery.failed, machine: m4 } }
  - step: 4
    text: m4 becomes a proxy. It forwards a client's write to a member.
    when: { kind: proxy.started, machine: m4 }
    clauses:
      - { text: forwards a client's write, when: { kind: client.responded, id: after } }
takeaway: A machine beyond the initial cluster size becomes a proxy. It never replaces a failed member automatically.
duration: 55s
