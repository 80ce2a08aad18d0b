title: etcd 3.7 ignores ETCD_DISCOVERY, so each machine bootstraps alone
etcd-version: "3.7"
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    etcd:
      env: &env { ETCD_DISCOVERY: "https://discovery.etcd.io/0123456789abcdef0123456789abcdef", ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }
      flags: [--name=m1, --initial-advertise-peer-urls=http://10.10.10.1:2380, --advertise-client-urls=http://10.10.10.1:2379]
  - name: m2
    private-ipv4: 10.10.10.2
    etcd: { env: *env, flags: [--name=m2, --initial-advertise-peer-urls=http://10.10.10.2:2380, --advertise-client-urls=http://10.10.10.2:2379] }
steps:
  - { at: 4s, etcdctl: { run: put orders 42, to: m1 } }
  # Fix: keep the cluster of m1. `join` empties m2, whose writes are lost, and adds it.
  - { at: 6s, stop: m2 }
  - { at: 8s, join: m2 }
expect:
  - { at: 5s, leaders: [m1, m2] }
  - { at: 24s, healthy: true, on: m2, store: { orders: "42" } }
duration: 24s
