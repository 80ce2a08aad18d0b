title: A discovery token of size 3, for use by real members
etcd-version: "3.4"
seed: "1"
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: never-on, private-ipv4: 10.10.10.1, bare: true }
duration: 10s
