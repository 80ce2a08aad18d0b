title: User-data is processed before the IP address is known
description: etcd fails on the first boot and works after a reboot. What went wrong?
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - name: m2
    private-ipv4: 10.10.10.2
    boot-at: 4s
    datasources:
      - { provider: config-drive, user-data: user-data/new-cluster.cloud-config.yaml }
      - { provider: ec2 }
  - name: m3
    private-ipv4: 10.10.10.3
    boot-at: 8s
    datasources:
      - { provider: file, user-data: user-data/new-cluster.cloud-config.yaml }
      - { provider: ec2 }
steps:
  - { at: 15s, reboot: m3 }
expect:
  - { by: 3s, leader: m1 }
  - { by: 7s, leader: m1, followers: [m2] }
  - { by: 10s, event: { kind: config.applied, machine: m3 } }
  - { by: 10s, exit-code: 1, on: m3 }
  - { by: 10s, journal: "Advertised URL: parse :4001: missing protocol scheme", on: m3, source: etcd }
  - { at: 14s, registry: [m1, m2] }
  - { by: 19s, registry: [m1, m2, m3], members: [m1, m2, m3] }
  - { never: { diagnosis: no-private-address, on: m2 } }
  - { at: 14s, diagnosis: no-private-address, on: m3 }
narration:
  - step: 1
    text: m1 gets both its user-data and its IP address from one metadata service.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m2's user-data comes from a config drive, which supplies no addresses. But m2's address from the metadata service is already in /etc/environment.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 3
    text: So m2 joins the cluster.
    when: { kind: http.requested, machine: m2, path: /join }
    clauses:
      - { text: m2 joins, when: { kind: cluster.join-accepted, machine: m2 } }
  - step: 4
    text: m3's user-data comes from a file. It is processed before the address from the metadata service is written.
    when: { kind: machine.powered-on, machine: m3 }
    clauses:
      - { text: It is processed before, when: { kind: config.applied, machine: m3 } }
  - step: 5
    text: So $private_ipv4 expands to an empty string, and etcd exits.
    when: { kind: process.exited, machine: m3, program: etcd }
  - step: 6
    text: m3 reboots. Every boot processes the user-data again, and this time the address is known.
    when: { kind: action.applied, action.kind: reboot }
  - step: 7
    text: With the same user-data on the same machine, m3 joins.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
takeaway: "\"It works after a reboot\" often points to a race between two services at boot."
duration: 20s
