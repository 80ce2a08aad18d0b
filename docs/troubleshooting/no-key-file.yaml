title: TLS has a certificate but no key
etcd-version: "3.5"
cluster:
  size: 1
  flags:
    - --listen-peer-urls=https://10.10.10.1:2380
    - --initial-advertise-peer-urls=https://10.10.10.1:2380
    - --initial-cluster=m1=https://10.10.10.1:2380
    - --peer-cert-file=/etc/etcd/peer.crt
steps:
  # Fix: name the key too.
  - { at: 5s, reboot: { machine: m1, flags: [--peer-key-file=/etc/etcd/peer.key] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "KeyFile and CertFile" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
