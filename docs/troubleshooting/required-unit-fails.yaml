title: The etcd unit requires a unit that fails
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
                  [Unit]
                  Requires=backup.service
                  After=backup.service
          - name: backup.service
            contents: |
              [Service]
              Type=oneshot
              ExecStart=/usr/bin/false
steps:
  # Fix: etcd can run without it, so use Wants=. Ignition runs only once, so provision the machine again.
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
                    [Unit]
                    Wants=backup.service
                    After=backup.service
            - name: backup.service
              contents: |
                [Service]
                Type=oneshot
                ExecStart=/usr/bin/false
  - { at: 16s, etcdctl: { run: put orders 42 --endpoints=127.0.0.1:2379, from: m1 } }
expect:
  - { by: 7s, on: m1, journal: "Dependency failed" }
  - { at: 18s, healthy: true, on: m1, store: { orders: "42" } }
duration: 18s
