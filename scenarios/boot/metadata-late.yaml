title: The metadata service is not ready at boot
description: At boot, a machine fetches its user-data from the cloud provider's metadata service. What if that service is not ready?
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - name: m2
    private-ipv4: 10.10.10.2
    boot-at: 2s
    datasources:
      - { provider: ec2, user-data: user-data/new-cluster.cloud-config.yaml, available: 17s }
  - name: m3
    private-ipv4: 10.10.10.3
    boot-at: 3s
    datasources:
      - { provider: ec2, user-data: user-data/new-cluster.cloud-config.yaml, available: 307s }
steps:
  - { at: 320s, reboot: m3 }
expect:
  - { by: 3s, leader: m1 }
  - { at: 28s, registry: [m1] }
  - { by: 30s, leader: m1, followers: [m2] }
  - { by: 305s, journal: "No datasources available in time", on: m3, source: coreos-cloudinit }
  - { by: 305s, event: { kind: datasource.failed, machine: m3, unit: oem-cloudinit.service } }
  - { by: 305s, diagnosis: no-user-data, on: m3 }
  - { always: { event: { kind: process.started, machine: m3, program: etcd }, count: 0 }, until: 320s }
  - { by: 325s, registry: [m1, m2, m3], members: [m1, m2, m3] }
  - { never: { diagnosis: no-user-data, on: m1 } }
  - { never: { diagnosis: no-user-data, on: m2 } }
narration:
  - step: 1
    text: m1's metadata service responds immediately.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m2's is not available yet. coreos-cloudinit retries with exponential backoff, after 0.1, 0.2, 0.4 seconds and so on. Meanwhile etcd does not start.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 3
    text: The service is available after 17 seconds. m2 retries eleven seconds later and joins.
    when: { kind: config.applied, machine: m2 }
    clauses:
      - { text: joins, when: { kind: cluster.join-accepted, machine: m2 } }
  - step: 4
    text: m3's service is available three seconds too late. coreos-cloudinit has given up after five minutes.
    when: { kind: datasource.failed, machine: m3 }
  - step: 5
    text: A reboot fixes it, because coreos-cloudinit runs on every boot.
    when: { kind: action.applied, action.kind: reboot }
  - step: 6
    text: m3 joins the cluster.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
takeaway: coreos-cloudinit retries for five minutes, then gives up until the next boot.
duration: 330s
