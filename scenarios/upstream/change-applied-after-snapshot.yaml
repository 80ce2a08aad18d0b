title: A follower applies an old membership change on top of a newer snapshot
description: A follower with a slow disk falls behind while two learners are added and promoted. Which voters does it have afterwards?
etcd-version: "3.6"
expected-failure: change-applied-after-snapshot
# The limits only shorten the run. Real etcd needs about 6,000 writes in their place.
limits: { inflight-messages: 4, catch-up-entries: 2 }
cluster: { size: 3, spares: 2, flags: [--max-learners=2, --snapshot-count=5] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 14s, slow-disk: { machine: m3, by: 70s, file: defrag }, duration: 6s }
  - { at: 14s, slow-disk: { machine: m3, by: 45s, file: wal }, duration: 6s }
  - { at: 15s, etcdctl: { run: defrag, to: m3 }, allow-failure: true }
  - { at: 16s, etcdctl: { run: put /owner nobody, to: m1 } }
  - { at: 17s, etcdctl: { run: "member add m4 --learner --peer-urls=http://10.10.10.4:2380", to: m1 } }
  - { at: 18s, etcdctl: { run: "member add m5 --learner --peer-urls=http://10.10.10.5:2380", to: m1 } }
  - { at: 19s, join: [m4, m5] }
  - { at: 45s, promote: m4 }
  - { at: 47s, promote: m5 }
  - { at: 50s, etcdctl: { run: put /count 1, to: m1 } }
  - { at: 51s, etcdctl: { run: put /count 2, to: m1 } }
  - { at: 52s, etcdctl: { run: put /count 3, to: m1 } }
  - { at: 53s, etcdctl: { run: put /count 4, to: m1 } }
  - { at: 54s, etcdctl: { run: put /count 5, to: m1 } }
  - { at: 55s, etcdctl: { run: put /count 6, to: m1 } }
  - { at: 92s, etcdctl: { run: move-leader $m3, to: m1 } }
  - { at: 97s, partition: [[m1, m3], [m2, m4, m5]] }
  - { at: 104s, etcdctl: { run: put /owner right, to: m2 }, as: right }
  - { at: 106s, etcdctl: { run: put /owner left, to: m3 }, as: left }
expect:
  - { at: 96s, members: [m1, m2, m3, m4, m5], on: m3 }
  - { at: 108s, response: right, output: OK }
  - { at: 108s, response: left, output: OK }
narration:
  - step: 1
    text: Three members form a cluster, and m1 becomes its leader.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: The follower m3 has a slow disk, and is being defragmented.
    when: { kind: action.applied, action.kind: slow-disk }
  - step: 3
    text: m4 and m5 are added as learners. m3 receives both changes, and then falls so far behind that it misses the promotions.
    when: { kind: member.learner-added }
    collapse: true
  - step: 4
    text: m3 queues the two additions. Its Raft then restores the leader's snapshot, in which m4 and m5 are voters.
    when: { kind: membership.queued, machine: m3 }
  - step: 5
    text: The defragmentation ends, and m3 gives Raft the old additions. Its Raft takes m4 and m5 for learners again, although its member list is right.
    when: { kind: backend.unblocked, machine: m3 }
  - step: 6
    text: m3 becomes the leader, and the network splits. m3 counts two of three voters, and the other side three of five.
    when: { kind: raft.became-leader, machine: m3 }
  - step: 7
    text: Both sides acknowledge a write to /owner.
    when: { kind: action.applied, action.id: right }
takeaway: Change the membership only while every member keeps up with applying.
duration: 108s
