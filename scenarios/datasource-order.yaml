title: A machine gets its configuration before its address
why: etcd fails, the machine is rebooted, and all is well. What was wrong?
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - name: m2
    private-ipv4: 10.10.10.2
    boots: 4s
    datasources:
      - { provider: config-drive, user-data: user-data/new-cluster.cloud-config.yaml }
      - { provider: ec2 }
  - name: m3
    private-ipv4: 10.10.10.3
    boots: 8s
    datasources:
      - { provider: file, user-data: user-data/new-cluster.cloud-config.yaml }
      - { provider: ec2 }
steps:
  - { at: 15s, do: { reboot: m3 } }
expect:
  - { by: 3s, leader: m1 }
  - { by: 7s, leader: m1, followers: [m2] }
  - { by: 10s, event: { kind: config.warning, machine: m3, code: CLOUD_CONFIG_EMPTY_ADDRESS } }
  - { by: 10s, journal: "Advertised URL: parse :4001: missing protocol scheme", on: m3, source: etcd }
  - { at: 14s, registry: [m1, m2] }
  - { by: 19s, registry: [m1, m2, m3], members: [m1, m2, m3] }
  - { never: { diagnosis: no-private-address, on: m2 } }
  - { at: 14s, diagnosis: no-private-address, on: m3 }
story:
  - step: 1
    say: m1 gets its configuration and its address from one metadata service.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m2's user-data comes from a drive, which knows no addresses. But the metadata service has already written m2's address into /etc/environment.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 3
    say: So m2 joins.
    when: { kind: http.requested, machine: m2, path: /join }
    clauses:
      - { text: m2 joins, when: { kind: cluster.join-accepted, machine: m2 } }
  - step: 4
    say: m3's user-data comes from a file. It is read before the metadata service has written the address.
    when: { kind: machine.powered-on, machine: m3 }
    clauses:
      - { text: It is read before, when: { kind: config.warning, machine: m3 } }
  - step: 5
    say: So the variable is replaced by nothing, and etcd ends.
    when: { kind: process.exited, machine: m3, program: etcd }
  - step: 6
    say: m3 reboots. Each boot reads everything again, and now the address is there.
    when: { kind: action.applied, does.kind: reboot }
  - step: 7
    say: The same text on the same machine, and now m3 joins.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
remember: "\"It works after a reboot\" often means that two programs started in the wrong order."
ends: 20s
