title: A new member dials its peers through an HTTP proxy
etcd-version: "3.5"
cluster: 1
machines:
  - name: m2
    private-ipv4: 10.10.10.2
    boot-at: 6s
    etcd:
      env: { HTTP_PROXY: "http://proxy:3128" }
      flags: &flags
        - --name=m2
        - --listen-peer-urls=http://10.10.10.2:2380
        - --initial-advertise-peer-urls=http://10.10.10.2:2380
        - --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380
        - --initial-cluster-state=existing
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: { run: member add m2 --learner --peer-urls=http://10.10.10.2:2380, to: m1 } }
  # Fix: exempt the peers from the proxy.
  - { at: 10s, reboot: { machine: m2, etcd: { flags: *flags, env: { HTTP_PROXY: "http://proxy:3128", NO_PROXY: "10.10.10.1,10.10.10.2" } } } }
  - { at: 16s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { by: 9s, on: m2, journal: "cannot fetch cluster info from peer urls" }
  - { at: 18s, healthy: true, on: m2, store: { orders: "42" } }
duration: 18s
