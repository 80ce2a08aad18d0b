title: A proxy becomes a member
why: A proxy has no data and no vote. How does it become a member?
source: Flatcar cluster discovery, "Existing clusters"; etcd runtime reconfiguration, "Add a new member"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: &token https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 2s, user-data: user-data/new-cluster.butane.yaml }
  # Its etcd is started and stopped by hand, as with systemctl.
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
steps:
  - at: 10s
    do:
      start:
        machine: m4
        env: { ETCD_DISCOVERY: *token, ETCD_ENABLE_V2: "true" }
        args: &m4 [--name, m4, --listen-peer-urls, &p4 "http://10.10.10.4:2380", --initial-advertise-peer-urls, *p4, --listen-client-urls, &c4 "http://10.10.10.4:2379", --advertise-client-urls, *c4]
  - { at: 13s, do: { put: { key: /message, value: hello, via: m4 } }, as: through-proxy }
  - { at: 15s, do: { member: { add: m4, via: m1 } }, as: add }
  - { at: 16s, do: { kill: { machine: m4, signal: SIGTERM } } }
  - { at: 17s, do: { wipe: m4 } }
  - at: 18s
    do:
      start:
        machine: m4
        env:
          ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380
          ETCD_INITIAL_CLUSTER_STATE: existing
          ETCD_ENABLE_V2: "true"
        args: *m4
  - { at: 24s, do: { crash: m3 } }
  - { at: 28s, do: { get: { key: /message, via: m4, quorum: true } }, as: as-member }
expect:
  - { at: 14s, journal: falling back to proxy, on: m4 }
  - { at: 14s, response: through-proxy, status: 201 }
  - { at: 16s, response: add, status: 201, body: '"name":"","peerURLs":["http://10.10.10.4:2380"]' }
  - { by: 22s, members: [m1, m2, m3, m4], on: m4 }
  - { at: 23s, store: { /message: hello }, on: m4 }
  - { at: 30s, response: as-member, status: 200, body: hello }
  - { at: 30s, registry: [m1, m2, m3] }
  - { never: { diagnosis: full-cluster } }
story:
  - step: 1
    say: m1, m2 and m3 are a cluster.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m4 comes with the same token, finds no free place and becomes a proxy.
    when: { kind: process.started, machine: m4, program: etcd }
    clauses:
      - { text: becomes a proxy, when: { kind: proxy.started, machine: m4 } }
  - step: 3
    say: The token can do no more for m4. To make it a member, an operator first adds its address to the members' own list.
    when: { kind: action.applied, does.id: add }
  - step: 4
    say: The proxy is stopped and its disk emptied. With the proxy's files on it, etcd would not start as a member.
    when: { kind: action.applied, does.kind: kill }
  - step: 5
    say: m4 starts without a token. It is given the list of all four, and told that their cluster exists.
    when: { kind: process.started, machine: m4, program: etcd }
  - step: 6
    say: m3 loses its power. The three others are a majority of four.
    when: { kind: action.applied, does.kind: crash }
  - step: 7
    say: m4 is one of them. A client that reads from it gets an answer that a majority agrees to.
    when: { kind: action.applied, does.id: as-member }
    clauses:
      - { text: gets an answer, when: { kind: client.responded, id: as-member, status: 200 } }
remember: A proxy becomes a member like any new machine. Add it, empty its disk, start it.
ends: 30s
