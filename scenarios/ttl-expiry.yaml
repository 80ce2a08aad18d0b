title: An address leaves the list seven days after its last sign of life
why: Machines die without saying so. How does a dead address ever leave the list?
source: CoreOS cluster discovery, "Existing Clusters"
edition: "0.4"
seed: "1"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 5s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 0s, do: { partition: [[m1], [m2]] } }
  - { at: 65s, do: { stop: m2 } }
expect:
  - { by: 3s, leader: m1, members: [m1] }
  - { by: 64s, exit: 1, on: m2 }
  - { at: 1m30s, registry: [m1, m2], state: started }
  - { at: 7d1m4s, registry: [m1, m2] }
  - { by: 7d1m5s, registry: [m1], state: started }
  - { at: 7d1m30s, registry: [m1], state: started }
  - { at: 7d1m30s, leader: m1, members: [m1] }
  - { always: { event: { kind: cluster.join-accepted }, count: 0 } }
story:
  - step: 1
    say: m1 starts a cluster and stays alone in it.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    say: m2 reaches the list, so its address is on it for seven days.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 3
    say: m2 cannot reach m1, so its etcd ends. systemd starts it again and again, and each time it writes its address anew.
    when: { kind: http.failed, machine: m2 }
  - step: 4
    say: After a minute m2 is switched off. Its address stays on the list.
    when: { kind: action.applied, does.kind: stop }
  - step: 5
    say: m1 writes its own address again every 21 hours, as long as it runs.
    when: { kind: discovery.heartbeat-sent, machine: m1 }
  - step: 6
    say: Seven days after m2's last try its address leaves the list. m1's address and the mark stay.
    when: { kind: store.expired, machine: discovery }
remember: An address leaves the list a week after its machine's last sign of life. The mark stays for ever.
ends: 7d2m
