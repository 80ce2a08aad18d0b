title: Two machines race to become the first leader
description: Two machines can start at the same time. If both bootstrapped, there would be two separate clusters (a split-brain).
source: CoreOS cluster discovery, "Running Your Own Discovery Service"
etcd-version: "0.4"
# The seed decides which machine wins the race. The narration assumes this seed.
seed: "393"
fixed-seed: true
start: 2014-08-10T14:00:00Z
# Both machines take equally long to boot, so that their requests overlap.
network: { boot-time: 1s }
cluster: { size: 2, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
expect:
  - { by: 3s, leader: m2 }
  - { by: 3s, event: { kind: discovery.state-created, machine: m2 } }
  - { by: 3s, event: { kind: discovery.state-found, machine: m1 } }
  - { by: 3s, journal: connection refused, on: m1, source: etcd }
  - { by: 3s, journal: "at 0th time. Retrying in", on: m1, source: etcd }
  - { by: 8s, journal: joined the cluster via peer, on: m1, source: etcd }
  - { by: 8s, leader: m2, followers: [m1] }
  - { at: 9s, registry: [m1, m2], discovery-state: started, members: [m1, m2] }
  - { always: { event: { kind: cluster.created, machine: m1 }, count: 0 } }
  - { always: { event: { kind: process.exited, program: etcd }, count: 0 } }
  - { always: one-bootstrap-per-token }
  - { always: one-cluster-per-token }
  - { never: { diagnosis: token-state-without-cluster } }
narration:
  - step: 1
    text: Two machines with the same cloud-config boot at the same time.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    text: Both register their peer addresses at the discovery URL. These writes do not conflict.
    when: { kind: http.requested, method: PUT, body: { contains: ttl } }
  - step: 3
    text: Only one request can create the _state key. m2's is handled first, so m2 bootstraps the cluster.
    when: { kind: http.requested, path: { contains: _state } }
    claims: [coreos/one-initial-leader]
    clauses:
      - { text: m2 bootstraps the cluster, when: { kind: cluster.created, machine: m2 } }
  - step: 4
    text: m1 has lost the race. It reads the registered peer addresses and finds m2.
    when: { kind: http.responded, machine: m1, body: { contains: nodes } }
  - step: 5
    text: m1 connects too early. m2 is not listening yet.
    when: { kind: http.failed, machine: m1, failure: refused }
  - step: 6
    text: m1 retries a few seconds later and joins.
    when: { kind: http.requested, machine: m1, path: /join }
    clauses:
      - { text: joins, when: { kind: cluster.join-accepted, machine: m1 } }
takeaway: Creating the _state key is atomic. Even if machines start at the same time, only one bootstraps the cluster.
duration: 10s
