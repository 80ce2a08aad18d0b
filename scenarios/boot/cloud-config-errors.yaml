title: Five common cloud-config errors
description: Some cloud-config errors appear in the coreos-cloudinit log. The worst ones do not.
source: CoreOS cluster discovery, "Invalid Cloud-Config"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 4s, user-data: user-data/tab.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 5s, user-data: user-data/missing-colon.cloud-config.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boot-at: 6s, user-data: user-data/shifted-key.cloud-config.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boot-at: 7s, user-data: user-data/wrong-type.cloud-config.yaml }
  - { name: m6, private-ipv4: 10.10.10.6, boot-at: 8s, user-data: user-data/misspelt-key.cloud-config.yaml }
expect:
  - { by: 3s, leader: m1 }
  - { by: 6s, event: { kind: config.rejected, machine: m2, line: 9 } }
  - { by: 6s, journal: "YAML error: line 8: found a tab character", on: m2, source: coreos-cloudinit }
  - { by: 7s, event: { kind: config.rejected, machine: m3, line: 9 } }
  - { by: 7s, journal: "YAML error: line 8: could not find expected ':'", on: m3, source: coreos-cloudinit }
  - { by: 8s, event: { kind: config.applied, machine: m4 } }
  - { by: 9s, event: { kind: config.applied, machine: m5 } }
  - { by: 10s, event: { kind: config.applied, machine: m6 } }
  - { always: { event: { kind: process.started, machine: { matches: "m[2-5]" }, program: etcd }, count: 0 } }
  - { by: 10s, event: { kind: cluster.created, machine: m6, token: null } }
  - { at: 14s, registry: [m1], members: [m6], on: m6 }
  - { at: 14s, leaders: [m1, m6] }
  - { at: 14s, diagnosis: invalid-cloud-config, on: m2 }
  - { at: 14s, diagnosis: invalid-cloud-config, on: m3 }
  - { at: 14s, diagnosis: invalid-cloud-config, on: m4 }
  - { at: 14s, diagnosis: invalid-cloud-config, on: m5 }
  - { at: 14s, diagnosis: invalid-cloud-config, on: m6 }
  - { never: { diagnosis: invalid-cloud-config, on: m1 } }
  - { always: one-cluster-per-token }
narration:
  - step: 1
    text: m1 gets a valid cloud-config and bootstraps the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m2's cloud-config is indented with a tab. YAML allows only spaces, so none of it is applied.
    when: { kind: config.rejected, machine: m2 }
  - step: 3
    text: m3's cloud-config is missing a colon. None of it is applied either.
    when: { kind: config.rejected, machine: m3 }
  - step: 4
    text: m4's keys are not indented under coreos. That is valid YAML, so there is no error. The keys are ignored.
    when: { kind: config.applied, machine: m4 }
    claims: [coreos/yaml-validator]
  - step: 5
    text: m5's units are a map instead of a list. etcd is configured but never started.
    when: { kind: config.applied, machine: m5 }
  - step: 6
    text: m6's cloud-config misspells the discovery key, so its etcd gets no discovery URL.
    when: { kind: config.applied, machine: m6 }
  - step: 7
    text: m6 bootstraps a separate cluster and looks healthy.
    when: { kind: cluster.created, machine: m6 }
takeaway: Valid YAML can still be a broken cloud-config, with no error in any log. Check it with `etcdsim validate`.
duration: 15s
