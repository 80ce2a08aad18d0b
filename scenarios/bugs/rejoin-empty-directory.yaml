title: A member with a wiped disk rejoins without its votes and acknowledged entries
source: injected bug rejoin-empty-directory
etcd-version: "3.4"
seed: "1"
expected-failure: event
allow-etcd-failure: true
start: 2014-08-10T00:00:00Z
discovery: { url: http://10.10.10.200/506f6c1bc729377252232a0121247119, names: [ discovery.etcd.io ], size: 3, ip: 10.10.10.200 }
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    boot-at: 1.028s
    user-data: |
      variant: flatcar
      version: 1.0.0
      systemd:
        units:
          - name: etcd-member.service
            enabled: true
            dropins:
              - name: 20-clct-etcd-member.conf
                contents: |
                  [Unit]
                  Requires=coreos-metadata.service
                  After=coreos-metadata.service
                  [Service]
                  EnvironmentFile=/run/metadata/flatcar
                  ExecStart=
                  ExecStart=/usr/lib/coreos/etcd-wrapper $ETCD_OPTS --enable-v2=true --listen-peer-urls=http://${COREOS_EC2_IPV4_LOCAL}:2380 --listen-client-urls=http://0.0.0.0:2379 --initial-advertise-peer-urls=http://${COREOS_EC2_IPV4_LOCAL}:2380 --advertise-client-urls=http://${COREOS_EC2_IPV4_LOCAL}:2379 --discovery=https://discovery.etcd.io/506f6c1bc729377252232a0121247119
  - name: m2
    private-ipv4: 10.10.10.2
    boot-at: 573ms
    user-data: |
      variant: flatcar
      version: 1.0.0
      systemd:
        units:
          - name: etcd-member.service
            enabled: true
            dropins:
              - name: 20-clct-etcd-member.conf
                contents: |
                  [Unit]
                  Requires=coreos-metadata.service
                  After=coreos-metadata.service
                  [Service]
                  EnvironmentFile=/run/metadata/flatcar
                  ExecStart=
                  ExecStart=/usr/lib/coreos/etcd-wrapper $ETCD_OPTS --enable-v2=true --listen-peer-urls=http://${COREOS_EC2_IPV4_LOCAL}:2380 --listen-client-urls=http://0.0.0.0:2379 --initial-advertise-peer-urls=http://${COREOS_EC2_IPV4_LOCAL}:2380 --advertise-client-urls=http://${COREOS_EC2_IPV4_LOCAL}:2379 --discovery=https://discovery.etcd.io/506f6c1bc729377252232a0121247119
  - name: m3
    private-ipv4: 10.10.10.3
    boot-at: 591ms
    user-data: |
      variant: flatcar
      version: 1.0.0
      systemd:
        units:
          - name: etcd-member.service
            enabled: true
            dropins:
              - name: 20-clct-etcd-member.conf
                contents: |
                  [Unit]
                  Requires=coreos-metadata.service
                  After=coreos-metadata.service
                  [Service]
                  EnvironmentFile=/run/metadata/flatcar
                  ExecStart=
                  ExecStart=/usr/lib/coreos/etcd-wrapper $ETCD_OPTS --enable-v2=true --listen-peer-urls=http://${COREOS_EC2_IPV4_LOCAL}:2380 --listen-client-urls=http://0.0.0.0:2379 --initial-advertise-peer-urls=http://${COREOS_EC2_IPV4_LOCAL}:2380 --advertise-client-urls=http://${COREOS_EC2_IPV4_LOCAL}:2379 --discovery=https://discovery.etcd.io/506f6c1bc729377252232a0121247119
steps:
  # The leader remembers what this follower has acknowledged. A new leader would not.
  - { at: 10s, crash: { machine: follower, disk: wiped }, duration: 1s }
bugs:
  - rejoin-empty-directory
expect:
  - { at: 29.999s, event: { kind: process.exited, program: etcd, code: 2 }, count: 0 }
duration: 30s
