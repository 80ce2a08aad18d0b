title: A three-member etcd 3.6 cluster
cluster: { size: 3, version: "3.6" }
duration: 10s
