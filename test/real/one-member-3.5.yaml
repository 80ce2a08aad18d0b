title: One etcd 3.5 member, and a discovery token of size 3 for real members
etcd-version: "3.5"
cluster: 1
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
# Only real members use the service. A machine that is not configured yet counts as its user.
machines:
  - { name: never-on, private-ipv4: 10.10.10.2, bare: true }
duration: 10s
