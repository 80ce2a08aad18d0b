title: A dead worker keeps its job too long
why: A key that ends by itself tells others when a worker is dead. How long do they have to wait?
source: etcd 3.4.23 as measured
edition: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: worker, private-ipv4: 10.10.10.11, bare: true }
  - { name: other, private-ipv4: 10.10.10.12, bare: true }
steps:
  # m1 has been asking for votes for a while when m2 starts. So it leads, whatever the seed.
  - at: 0s
    do:
      start:
        machine: m1
        env: &cluster { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" }
        args: [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 3.5s
    do:
      start:
        machine: m2
        env: *cluster
        args: [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 6s
    do:
      start:
        machine: m3
        env: *cluster
        args: [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - { at: 15s, do: { etcdctl: { run: lease grant 10, via: worker, to: m2 } }, as: lease }
  - { at: 15.5s, do: { etcdctl: { run: put /job worker --lease=$lease, via: worker, to: m2 } }, as: take }
  - { at: 16s, do: { etcdctl: { run: lease keep-alive $lease, via: worker, to: m2 } }, as: renew }
  - { at: 17s, do: { etcdctl: { run: watch /job, via: other, to: m3 } }, as: wait }
  - { at: 20s, do: { crash: worker } }
  - { at: 26s, do: { crash: m1 } }
  - { at: 32s, do: { etcdctl: { run: get /job, via: other, to: m3 } }, as: still }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 16s, response: take, exit: 0 }
  - { at: 33s, response: still, exit: 0, output: "/job\nworker\n" }
  - { never: { response: wait, output: DELETE }, until: 35s }
  - { by: 41s, response: wait, output: "DELETE\n/job\n" }
story:
  - step: 1
    say: A worker writes its name to /job. The key ends after ten seconds unless the worker renews its lease.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: The worker's machine dies. In ten seconds another worker should be able to take the job.
    when: { kind: action.applied, does.kind: crash, does.machine: worker }
  - step: 3
    say: After six seconds the leader dies, too, and the cluster gets a new one.
    when: { kind: action.applied, does.kind: crash, does.machine: m1 }
    clauses:
      - { text: the cluster gets a new one, when: { kind: raft.became-leader } }
  - step: 4
    say: The new leader does not know how much time has passed. It gives the lease its full ten seconds again.
    when: { kind: action.applied, does.id: still }
  - step: 5
    say: So the job is free after more than seventeen seconds, not after ten.
    when: { kind: etcdctl.output, id: wait, text: { contains: DELETE } }
remember: A lease lasts at least its time, and sometimes much longer.
ends: 42s
