title: Bootstrap stalls when only two of three machines boot
description: A discovery URL is created for three members, but only two machines boot. Two of three would be a majority (a quorum). Is that enough?
source: Flatcar cluster discovery, "New clusters"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { size: 3 }
cluster: { size: 2, boot-at: [0s, 3s], user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 30s, kill: m2 }
  - { at: 50s, curl: { url: "http://10.10.10.1:2379/health", from: m1, timeout: 5s }, as: health }
expect:
  - { at: 20s, registry: [m1, m2] }
  - { at: 20s, journal: '"found-peers":2,"needed-peers":1', on: m1 }
  - { at: 45s, journal: "member has been registered with discovery service", on: m2 }
  - { at: 58s, response: health, failure: total-timeout }
  - { never: { event: { kind: raft.became-candidate } } }
  - { at: 60s, diagnosis: incomplete-cluster, on: m1 }
  - { at: 60s, diagnosis: already-registered, on: m2 }
narration:
  - step: 1
    text: The discovery URL has size=3, but only two machines boot. Both register their peer addresses.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    clauses:
      - { text: Both register, when: { kind: discovery.registered, machine: m2 } }
  - step: 2
    text: Both wait for the third. Discovery needs all three registrations; until then there is no cluster, and so no quorum.
    when: { kind: discovery.peers-listed, machine: m2 }
    claims: [flatcar/first-machine-leads, flatcar/second-machine-follows]
  - step: 3
    text: m2's etcd is killed and restarts. It is already registered, so discovery fails, now and on every restart.
    when: { kind: action.applied, action.kind: kill }
    clauses:
      - { text: discovery fails, when: { kind: discovery.failed, machine: m2 } }
  - step: 4
    text: m1 accepts connections but never responds. This is how an incomplete bootstrap looks to a client.
    when: { kind: action.applied, action.id: health }
    clauses:
      - { text: never responds, when: { kind: client.failed, id: health } }
takeaway: With size=3, the cluster does not bootstrap until all three machines have registered.
duration: 60s
