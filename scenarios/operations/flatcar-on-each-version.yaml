title: The same Flatcar config on etcd 3.5, 3.6 and 3.7
description: The documented config bootstraps a cluster. What happens to a further machine depends on its version of etcd.
source: Flatcar cluster discovery, "New clusters"
etcd-version: "3.5"
seed: "1"
start: 2025-06-02T09:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/flatcar-document.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 1s, etcd-version: "3.6", user-data: user-data/flatcar-document.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 2s, user-data: user-data/flatcar-document.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boot-at: 20s, user-data: user-data/flatcar-document.butane.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boot-at: 30s, etcd-version: "3.6", user-data: user-data/flatcar-document.butane.yaml }
  - { name: m6, private-ipv4: 10.10.10.6, boot-at: 40s, etcd-version: "3.7", user-data: user-data/flatcar-document.butane.yaml }
expect:
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { by: 15s, journal: V2 discovery is deprecated!, on: m2 }
  - { by: 28s, journal: falling back to proxy, on: m4 }
  - { by: 38s, journal: "discovery: cluster is full", on: m5 }
  - { by: 48s, journal: "flag provided but not defined: -discovery", on: m6 }
  - { at: 50s, healthy: false }
narration:
  - step: 1
    text: m1 and m3 run etcd 3.5, which Flatcar ships, and m2 runs 3.6. Both versions bootstrap through the discovery URL, although 3.6 warns that it is deprecated.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m4 runs 3.5 and finds the cluster full. It becomes a proxy, which forwards HTTP but not the gRPC calls of etcdctl.
    when: { kind: machine.powered-on, machine: m4 }
    claims: [flatcar/later-machines-are-proxies]
    clauses:
      - { text: becomes a proxy, when: { kind: proxy.started, machine: m4 } }
  - step: 3
    text: m5 runs 3.6, which has no proxy. It exits at every start.
    when: { kind: machine.powered-on, machine: m5 }
    clauses:
      - { text: exits, when: { kind: process.exited, machine: m5, code: 1 } }
  - step: 4
    text: m6 runs 3.7, which has no --discovery flag. It exits before it contacts the service.
    when: { kind: machine.powered-on, machine: m6 }
    claims: [flatcar/sample-config]
    clauses:
      - { text: exits, when: { kind: process.exited, machine: m6, code: 2 } }
takeaway: Discovery URLs work up to etcd 3.6. Move to --discovery-token and --discovery-endpoints before 3.7.
duration: 50s
