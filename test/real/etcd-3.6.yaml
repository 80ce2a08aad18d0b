title: A three-member etcd 3.6 cluster
etcd-version: "3.6"
cluster: 3
duration: 10s
