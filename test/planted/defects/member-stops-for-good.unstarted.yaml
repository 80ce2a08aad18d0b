# Baseline: with the defect
# Generated faults: [{ at: 7.5s, pause: m3, duration: 3s }]
# Exempt without the defect: waiver
title: A fault stops the procedure before it starts the added m4, and another member stops for good
cluster: { size: 3, flags: [--strict-reconfig-check=false] }
machines: [{ name: m4, private-ipv4: 10.10.10.4, bare: true }]
steps:
  - { at: 7s, etcdctl: { run: "member add m4 --peer-urls=http://10.10.10.4:2380", to: m1 } }
  - { after: 1s, etcdctl: { run: get a, to: m3, timeout: 1s } }
  - after: 0s
    start:
      machine: m4
      flags:
        - --name=m4
        - --listen-peer-urls=http://10.10.10.4:2380
        - --initial-advertise-peer-urls=http://10.10.10.4:2380
        - --listen-client-urls=http://10.10.10.4:2379
        - --advertise-client-urls=http://10.10.10.4:2379
        - --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380
        - --initial-cluster-state=existing
duration: 11s
