title: A command that runs before etcd fails
etcd-version: "3.5"
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    user-data: |
      variant: flatcar
      version: 1.0.0
      systemd:
        units:
          - name: etcd-member.service
            enabled: true
            dropins:
              - name: 20-etcd.conf
                contents: |
                  [Service]
                  ExecStartPre=/usr/bin/false
steps:
  # Fix: etcd can run without it, so prefix it with "-". Ignition runs only once, so provision the machine again.
  - { at: 8s, stop: m1 }
  - { at: 9s, wipe: m1 }
  - at: 10s
    boot:
      machine: m1
      user-data: |
        variant: flatcar
        version: 1.0.0
        systemd:
          units:
            - name: etcd-member.service
              enabled: true
              dropins:
                - name: 20-etcd.conf
                  contents: |
                    [Service]
                    ExecStartPre=-/usr/bin/false
  - { at: 16s, etcdctl: { run: put orders 42 --endpoints=127.0.0.1:2379, from: m1 } }
expect:
  - { at: 7s, event: { kind: process.started, program: etcd }, count: 0 }
  - { at: 18s, healthy: true, on: m1, store: { orders: "42" } }
duration: 18s
