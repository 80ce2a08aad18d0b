title: A joining member has a typo in its own entry
description: "The two URLs in the message differ slightly, and the other members work."
etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
  - { name: m3, private-ipv4: 10.0.0.3, bare: true }
  - { name: m4, private-ipv4: 10.0.0.4, bare: true }
steps:
  - { at: 0s, start: { machine: m1, env: &listen { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=m1, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380"] } }
  - { at: 0s, start: { machine: m2, env: *listen, flags: [--name=m2, --initial-advertise-peer-urls=http://10.0.0.2:2380, --advertise-client-urls=http://10.0.0.2:2379, "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380"] } }
  - { at: 0s, start: { machine: m3, env: *listen, flags: [--name=m3, --initial-advertise-peer-urls=http://10.0.0.3:2380, --advertise-client-urls=http://10.0.0.3:2379, "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380"] } }
  - { at: 6s, etcdctl: { run: "put orders 42", from: m1 } }
  - { at: 9s, etcdctl: { run: "member add m4 --peer-urls=http://10.0.0.4:2380", from: m1 } }
  - { at: 10s, start: { machine: m4, env: *listen, flags: [--name=m4, --initial-advertise-peer-urls=http://10.0.0.4:2380, --advertise-client-urls=http://10.0.0.4:2379, "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380,m4=http://10.0.0.44:2380"] } }
expect:
  - { by: 12s, on: m4, journal: "but missing from --initial-advertise-peer-urls" }
duration: 12s
