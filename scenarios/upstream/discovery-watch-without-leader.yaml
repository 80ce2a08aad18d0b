title: A member waits at a host of the discovery service that is cut off
description: One of three hosts of a v3 discovery service loses contact with the others. The service keeps its quorum. Does the cluster form?
etcd-version: "3.7"
expected-failure: discovery-watch-without-leader
cluster: { size: 2, bootstrap: discovery, boot-at: [3s, 12s] }
discovery: { members: 3 }
steps:
  # The client takes turns among the hosts. This makes sure that m1's watch is on discovery-3.
  - { at: 2s, partition: [[m1], [discovery, discovery-2]], duration: 5s }
  - { at: 8s, partition: [[discovery, discovery-2], [discovery-3]], as: cut }
narration:
  - step: 1
    text: m1 registers, and waits for a second member. Its watch of the discovery registry is on the host discovery-3.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: discovery-3 is cut off from the other two hosts. It has no leader, but still answers m1's pings, so m1 stays connected.
    when: { kind: action.applied, action.id: cut }
  - step: 3
    text: m2 registers with the other hosts, and bootstraps. discovery-3 never learns of that registration, so m1 keeps waiting, and m2 has no quorum.
    when: { kind: discovery.registered, machine: m2 }
takeaway: If members wait in v3 discovery although all have registered, check every host of the service, and reconnect or stop the one that has no leader.
expect:
  - { at: 45s, healthy: true }
duration: 45s
