title: The metadata service is late
why: At its first boot a machine asks its cloud for its configuration. The cloud may answer late.
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - name: m2
    private-ipv4: 10.10.10.2
    boots: 2s
    datasources:
      - { provider: ec2, user-data: user-data/new-cluster.cloud-config.yaml, available: 17s }
  - name: m3
    private-ipv4: 10.10.10.3
    boots: 3s
    datasources:
      - { provider: ec2, user-data: user-data/new-cluster.cloud-config.yaml, available: 307s }
steps:
  - { at: 320s, do: { reboot: m3 } }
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
story:
  - step: 1
    say: m1's cloud answers at once.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m2 gets no answer. It asks again after 0.1 seconds, then after 0.2, 0.4 and so on. Until then etcd does not start.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 3
    say: The answer is there after 17 seconds. m2 asks again eleven seconds later, and joins.
    when: { kind: config.applied, machine: m2 }
    clauses:
      - { text: joins, when: { kind: cluster.join-accepted, machine: m2 } }
  - step: 4
    say: m3's data come three seconds too late. cloud-init has waited five minutes and does not ask again.
    when: { kind: datasource.failed, machine: m3 }
  - step: 5
    say: A reboot helps, because each boot asks again.
    when: { kind: action.applied, does.kind: reboot }
  - step: 6
    say: m3 joins.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
remember: cloud-init asks for five minutes, and then not before the next boot.
ends: 330s
