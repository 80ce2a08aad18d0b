title: The documented stale token, on the day its three machines registered
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T12:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: never-on, private-ipv4: 10.10.10.1, bare: true }
duration: 10s
