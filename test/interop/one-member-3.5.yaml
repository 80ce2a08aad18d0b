title: One etcd 3.5 member, and a discovery token of size 3 for real members
cluster: { size: 1, version: "3.5" }
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
duration: 10s
