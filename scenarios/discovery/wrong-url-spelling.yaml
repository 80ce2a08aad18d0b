title: A trailing slash in the discovery URL changes the cluster ID
description: Two machines form a cluster. The third has the same discovery token but never joins them.
source: Flatcar cluster discovery, "New clusters"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { size: 3 }
cluster: { size: 2, boot-at: [0s, 2s], user-data: user-data/new-cluster.butane.yaml }
machines:
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 4s, user-data: user-data/trailing-slash.butane.yaml }
expect:
  - { at: 20s, registry: [m1, m2, m3] }
  - { at: 30s, journal: "cluster ID mismatch", on: m3 }
  - { by: 10s, violated: discovery-size-respected }
  - { by: 10s, violated: one-bootstrap-per-token }
  - { by: 10s, violated: one-cluster-per-token }
  - { at: 40s, diagnosis: split-brain, on: m3 }
narration:
  - step: 1
    text: m1 and m2 have the same discovery URL. m3's has a trailing slash. All three register under the same token.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: All three read the same registrations. But member and cluster IDs are also derived from the URL, and m3's differs. So m3 bootstraps a separate cluster.
    when: { kind: cluster.bootstrapped, machine: m3 }
    claims: [flatcar/member-list-from-peer]
  - step: 3
    text: m1 and m2 are a majority (a quorum) and elect a leader. m3 gets no votes.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: elect a leader, when: { kind: raft.became-leader } }
takeaway: With v2 discovery, use exactly the same URL on every machine. The cluster ID is derived from it.
duration: 40s
