title: Which ports the Flatcar sample config opens
description: The sample config lists several URLs to listen on. What responds where, and what does a firewall look like?
source: Flatcar cluster discovery, "Overview" and "Setting advertised client addresses correctly"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
cluster: { size: 2, boot-at: [0s, 1s], user-data: user-data/flatcar-document.butane.yaml }
steps:
  - { at: 10s, curl: { url: "http://10.10.10.1:4001/version", from: m2 }, as: legacy-client }
  - { at: 11s, curl: { url: "http://10.10.10.1:7001/version", from: m2 }, as: legacy-peer }
  - { at: 12s, curl: { url: "http://127.0.0.1:2379/version", from: m1 }, as: local-client }
  - { at: 13s, curl: { url: "http://127.0.0.1:2380/version", from: m1 }, as: local-peer }
  - { at: 14s, firewall: { to: m1, port: 2380, action: drop } }
  - { at: 15s, curl: { url: "http://10.10.10.1:2379/version", from: m2 }, as: client-port }
  - { at: 16s, curl: { url: "http://10.10.10.1:2380/version", from: m2, timeout: 2s }, as: peer-port }
expect:
  - { at: 11s, response: legacy-client, status: 200 }
  - { at: 12s, response: legacy-peer, failure: refused }
  - { at: 13s, response: local-client, status: 200 }
  - { at: 14s, response: local-peer, failure: refused }
  - { at: 16s, response: client-port, status: 200 }
  - { at: 19s, response: peer-port, failure: dial-timeout }
narration:
  - step: 1
    text: Two machines bootstrap a cluster with the sample config. Clients use port 2379, and peers use port 2380.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: The client port of etcd 0.4, 4001, responds too. Its peer port, 7001, does not.
    when: { kind: action.applied, action.id: legacy-client }
    claims: [flatcar/legacy-ports]
  - step: 3
    text: --listen-client-urls names 0.0.0.0, so the client port is open on every interface. The peer port is bound to the private address only.
    when: { kind: action.applied, action.id: local-client }
    claims: [flatcar/listen-client-urls]
  - step: 4
    text: Now a firewall drops packets to the peer port. curl still reaches the client port, but times out on the peer port.
    when: { kind: action.applied, action.kind: firewall }
    claims: [flatcar/curl-each-address]
    clauses:
      - { text: times out, when: { kind: client.failed, id: peer-port } }
takeaway: Clients and peers use separate ports and separate flags. Test the peer port from another member's machine.
duration: 19s
