# Fails: exit
title: A machine joins through a list whose first peer is down, while the discovery service is down too
etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery }
machines:
  - name: m4
    private-ipv4: 10.10.10.4
    boot-at: 20s
    etcd: { flags: [-name=m4, -data-dir=/var/lib/etcd, "-addr=10.10.10.4:4001", "-peer-addr=10.10.10.4:7001", "-peers=10.10.10.9:7001,10.10.10.2:7001"] }
allow-etcd-failure: true
steps:
  - { at: 18s, crash: discovery, duration: 10s }
duration: 30s
