title: The provider does not support $private_ipv4
description: The same cloud-config works with one provider and fails with another. The cause is variable substitution.
source: CoreOS cluster discovery, "Overview"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, provider: config-drive, boot-at: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, provider: config-drive, boot-at: 8s, user-data: user-data/fixed-address.cloud-config.yaml }
expect:
  - { by: 3s, leader: m1 }
  - { by: 6s, event: { kind: config.applied, machine: m2 } }
  - { by: 6s, journal: "Advertised URL: parse :4001: missing protocol scheme", on: m2, source: etcd }
  - { by: 6s, exit-code: 1, on: m2 }
  - { at: 19s, event: { kind: process.started, machine: m2, program: etcd }, count: 2 }
  - { always: { event: { kind: http.requested, machine: m2 }, count: 0 } }
  - { by: 12s, leader: m1, followers: [m3] }
  - { at: 19s, registry: [m1, m3], members: [m1, m3] }
  - { at: 19s, diagnosis: no-private-address, on: m2 }
  - { never: { diagnosis: no-private-address, on: m1 } }
  - { never: { diagnosis: no-private-address, on: m3 } }
  - { at: 20s, healthy: false }
narration:
  - step: 1
    text: m1's provider supplies a private IP address, which is substituted for $private_ipv4.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m2 reads the same cloud-config from a config drive. The drive supplies no address, so the variable expands to an empty string.
    when: { kind: machine.powered-on, machine: m2 }
    claims: [coreos/address-variable]
    clauses:
      - { text: the variable expands to an empty string, when: { kind: config.applied, machine: m2 } }
  - step: 3
    text: Nothing is logged. etcd starts with the address :4001, a port without a host.
    when: { kind: process.started, machine: m2, program: etcd }
  - step: 4
    text: etcd rejects the address and exits. systemd restarts it ten seconds after each exit.
    when: { kind: process.exited, machine: m2 }
  - step: 5
    text: m3 also uses a config drive, but its cloud-config has a literal IP address instead of the variable.
    when: { kind: machine.powered-on, machine: m3 }
  - step: 6
    text: So m3 joins the cluster.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
takeaway: If the provider does not support $private_ipv4, it silently expands to an empty string.
duration: 20s
