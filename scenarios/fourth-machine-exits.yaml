title: A fourth machine exits with --discovery-fallback=exit
description: One machine too many boots, and its config disables the fallback to proxy mode.
source: Flatcar cluster discovery, "New clusters"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/fallback-exit.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 1s, user-data: user-data/fallback-exit.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 2s, user-data: user-data/fallback-exit.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boot-at: 20s, user-data: user-data/fallback-exit.butane.yaml }
expect:
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { at: 25s, exit-code: 1, on: m4 }
  - { at: 25s, journal: "failed to join discovery cluster (discovery: cluster is full)", on: m4 }
  - { at: 25s, registry: [m1, m2, m3] }
  - { always: discovery-size-respected }
narration:
  - step: 1
    text: The discovery URL was created with size=3, and three machines have bootstrapped the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: A fourth machine boots with --discovery-fallback=exit. The cluster is full, so its etcd exits.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: its etcd exits, when: { kind: process.exited, machine: m4 } }
takeaway: With --discovery-fallback=exit, etcd exits if the cluster is full. systemd keeps restarting it.
duration: 45s
