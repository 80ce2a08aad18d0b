title: A variable in a listen URL is empty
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
                  Requires=coreos-metadata.service
                  After=coreos-metadata.service
                  [Service]
                  EnvironmentFile=/run/metadata/flatcar
                  ExecStart=
                  ExecStart=/usr/lib/coreos/etcd-wrapper --listen-peer-urls=http://${COREOS_CUSTOM_PRIVATE_IPV4}:2380
steps:
  # Fix: use this platform's variable. Ignition runs only once, so provision the machine again.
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
                    Requires=coreos-metadata.service
                    After=coreos-metadata.service
                    [Service]
                    EnvironmentFile=/run/metadata/flatcar
                    ExecStart=
                    ExecStart=/usr/lib/coreos/etcd-wrapper --listen-peer-urls=http://${COREOS_EC2_IPV4_LOCAL}:2380
  - { at: 16s, etcdctl: { run: put orders 42 --endpoints=127.0.0.1:2379, from: m1 } }
expect:
  - { by: 7s, on: m1, journal: "expected IP in URL for binding" }
  - { at: 18s, healthy: true, on: m1, store: { orders: "42" } }
duration: 18s
