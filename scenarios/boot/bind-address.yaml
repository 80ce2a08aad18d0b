title: Binding etcd 0.4 to one interface
description: By default etcd 0.4 listens on every interface. Which flag restricts it?
source: CoreOS cluster discovery, "Setting Peer Addresses Correctly"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, flags: [-name=m1, -addr=10.10.10.1:4001, --bindaddr=10.10.10.1] } }
  - { at: 2s, start: { machine: m1, flags: [-name=m1, -addr=10.10.10.1:4001, -bind-addr=10.10.10.1] } }
  - { at: 4s, curl: { url: "http://10.10.10.1:4001/version", from: m1 }, as: bound }
  - { at: 4s, curl: { url: "http://127.0.0.1:4001/version", from: m1 }, as: loopback }
expect:
  - { by: 1s, journal: "flag provided but not defined: -bindaddr", on: m1 }
  - { at: 5s, response: bound, status: 200 }
  - { at: 5s, response: loopback, failure: refused }
narration:
  - step: 1
    text: etcd is started with --bindaddr, as the CoreOS guide spells it. It does not know that flag, and exits.
    when: { kind: process.started, program: etcd }
    claims: [coreos/bind-flag]
    clauses:
      - { text: exits, when: { kind: process.exited, program: etcd } }
  - step: 2
    text: With -bind-addr, it starts.
    when: { kind: process.started, program: etcd }
    collapse: true
  - step: 3
    text: The client port responds at that address, and refuses connections at 127.0.0.1.
    when: { kind: action.applied, action.id: bound }
takeaway: In etcd 0.4, -bind-addr restricts the client port to one interface. The peer port has its own flag, -peer-bind-addr.
duration: 5s
