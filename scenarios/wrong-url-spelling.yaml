title: One slash too many in a URL, and a machine ends up alone
why: Two machines find each other. The third has the same token and stays alone.
source: Flatcar cluster discovery, "New clusters"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/trailing-slash.butane.yaml }
expect:
  - { at: 20s, registry: [m1, m2, m3] }
  - { at: 30s, journal: "cluster ID mismatch", on: m3 }
  - { by: 10s, violated: discovery-size-respected }
  - { at: 40s, diagnosis: split-brain, on: m3 }
story:
  - step: 1
    say: m1 and m2 have the same discovery URL. m3's has a slash at the end. The list takes all three.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: All three read the same list. But ids are made from the list and the URL, and m3's URL is different. So m3 starts a cluster of its own.
    when: { kind: cluster.bootstrapped, machine: m3 }
  - step: 3
    say: m1 and m2 are two of three and elect a leader. m3 gets no votes.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: elect a leader, when: { kind: raft.became-leader } }
remember: Copy the discovery URL letter by letter. The cluster's id is made of it.
ends: 40s
