title: Recovering from quorum loss with a snapshot
description: Two of three machines are lost with their disks. The operator restores last night's snapshot on all three.
source: etcd documentation, "Disaster recovery"
etcd-version: "3.6"
seed: "1"
start: 2025-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  - at: 0s
    start:
      machine: m1
      flags: &m1 [--name=m1, --initial-advertise-peer-urls=http://10.10.10.1:2380, --advertise-client-urls=http://10.10.10.1:2379]
      env: &cluster
        ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
        ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
        ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
  - at: 0s
    start:
      machine: m2
      flags: &m2 [--name=m2, --initial-advertise-peer-urls=http://10.10.10.2:2380, --advertise-client-urls=http://10.10.10.2:2379]
      env: *cluster
  - at: 0s
    start:
      machine: m3
      flags: &m3 [--name=m3, --initial-advertise-peer-urls=http://10.10.10.3:2380, --advertise-client-urls=http://10.10.10.3:2379]
      env: *cluster
  - { at: 5s, etcdctl: { run: put owner alice, from: m3 } }
  - { at: 6s, etcdctl: { run: snapshot save backup.db, from: m3 }, as: save }
  - { at: 7s, etcdctl: { run: put owner carol, from: m3 } }
  - { at: 10s, crash: { machine: m1, disk: wiped } }
  - { at: 10s, crash: { machine: m2, disk: wiped } }
  - { at: 15s, etcdctl: { run: put owner bob, from: m3 }, as: refused }
  - { at: 25s, kill: m3 }
  - { at: 25s, boot: [m1, m2] }
  - at: 30s
    etcdutl:
      from: m1
      run: >-
        snapshot restore backup.db --bump-revision=1000000 --mark-compacted
        --name=m1 --data-dir=restored --initial-advertise-peer-urls=http://10.10.10.1:2380
        --initial-cluster-token=restored --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
  - at: 30s
    etcdutl:
      from: m2
      run: >-
        snapshot restore backup.db --bump-revision=1000000 --mark-compacted
        --name=m2 --data-dir=restored --initial-advertise-peer-urls=http://10.10.10.2:2380
        --initial-cluster-token=restored --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
  - at: 30s
    etcdutl:
      from: m3
      run: >-
        snapshot restore backup.db --bump-revision=1000000 --mark-compacted
        --name=m3 --data-dir=restored --initial-advertise-peer-urls=http://10.10.10.3:2380
        --initial-cluster-token=restored --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
  - at: 35s
    start:
      machine: m1
      flags: *m1
      env: &restored
        ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
        ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
        ETCD_DATA_DIR: restored
  - { at: 35s, start: { machine: m2, flags: *m2, env: *restored } }
  - { at: 35s, start: { machine: m3, flags: *m3, env: *restored } }
  - { at: 40s, etcdctl: { run: get owner --print-value-only, from: m1 }, as: read }
  - { at: 41s, etcdctl: { run: get owner --rev=3, from: m1 }, as: old-revision }
expect:
  - { at: 21s, response: refused, exit-code: 1 }
  - { at: 40s, healthy: true, members: [m1, m2, m3], on: m3 }
  - { at: 40s, store: { owner: alice }, on: m3 }
  - { at: 41s, response: read, output: alice }
  - { at: 42s, response: old-revision, exit-code: 1, output: { contains: has been compacted } }
narration:
  - step: 1
    text: Three members are running, and a client has set the owner to alice.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: The operator saves a snapshot of the keys. After that, the owner changes to carol.
    when: { kind: action.applied, action.id: save }
  - step: 3
    text: m1 and m2 are lost with their disks. m3 alone is not a majority (a quorum), so writes fail.
    when: { kind: action.applied, action.kind: crash }
  - step: 4
    text: The operator stops m3 and restores the same snapshot on all three machines. This creates the data directories of a new cluster.
    when: { kind: action.applied, action.kind: kill }
    clauses:
      - { text: restores the same snapshot, when: { kind: snapshot.restored } }
  - step: 5
    text: The members start on those directories and elect a leader.
    when: { kind: action.applied, action.kind: start, action.env.ETCD_DATA_DIR: restored }
  - step: 6
    text: The owner is alice again. The value carol was written after the snapshot, and now exists only in the old data directory of m3.
    when: { kind: action.applied, action.id: read }
  - step: 7
    text: Because of --bump-revision and --mark-compacted, a client that remembers an old revision gets an error and reads everything again.
    when: { kind: action.applied, action.id: old-revision }
takeaway: A restore starts a new cluster from the snapshot. Later writes are lost, so prefer the data of a surviving member if there is one.
duration: 45s
