title: "Stale token: the old peers refuse connections"
description: A discovery token is reused for a new cluster. This time the old machines are still up, but etcd is not running on them.
source: CoreOS cluster discovery, "Stale Tokens"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, machine-id: 0d79b4791be9688332cc05367366551e, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, machine-id: c72c63ffce6680737ea2b670456aaacd, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, machine-id: f7a93d1f0cd4d318c9ad0b624afb9cf9, bare: true }
  - { name: m4, private-ipv4: 10.10.10.4, boot-at: 30s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - at: 1s
    do:
      start:
        machine: m1
        env:
          ETCD_NAME: 0d79b4791be9688332cc05367366551e
          ETCD_ADDR: 10.10.10.1:4001
          ETCD_PEER_ADDR: 10.10.10.1:7001
          ETCD_DISCOVERY: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
  - at: 3s
    do:
      start:
        machine: m2
        env:
          ETCD_NAME: c72c63ffce6680737ea2b670456aaacd
          ETCD_ADDR: 10.10.10.2:4001
          ETCD_PEER_ADDR: 10.10.10.2:7001
          ETCD_DISCOVERY: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
  - at: 5s
    do:
      start:
        machine: m3
        env:
          ETCD_NAME: f7a93d1f0cd4d318c9ad0b624afb9cf9
          ETCD_ADDR: 10.10.10.3:4001
          ETCD_PEER_ADDR: 10.10.10.3:7001
          ETCD_DISCOVERY: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
  - { at: 20s, do: { kill: [m1, m2, m3] } }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 42s, exit-code: 1, on: m4 }
  - { by: 42s, journal: connection refused, on: m4, source: etcd }
  - { by: 42s, journal: fail joining the cluster via given peers after 3 retries, on: m4, source: etcd }
  - { at: 50s, diagnosis: stale-token, on: m4 }
  - { always: { event: { kind: cluster.created, machine: m4 }, count: 0 } }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: etcd is killed on all three. The machines keep running.
    when: { kind: action.applied, action.kind: kill }
  - step: 3
    text: m4 boots with the same discovery URL.
    when: { kind: machine.powered-on, machine: m4 }
  - step: 4
    text: Each old peer address refuses the connection immediately, so trying them all three times takes only seconds.
    when: { kind: http.failed, machine: m4 }
  - step: 5
    text: m4's etcd exits. It cannot tell that the token is stale.
    when: { kind: discovery.failed, machine: m4 }
    clauses:
      - { text: m4's etcd exits, when: { kind: process.exited, machine: m4 } }
takeaway: With a stale token, new machines try to join the old cluster and never bootstrap a new one.
duration: 52s
