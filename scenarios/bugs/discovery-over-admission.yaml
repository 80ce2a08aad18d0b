title: A machine that registers beyond the cluster size bootstraps a separate cluster
source: injected bug discovery-over-admission
etcd-version: "3.4"
seed: "1"
expected-failure: [one-bootstrap-per-token, one-cluster-per-token, discovery-size-respected]
start: 2014-08-10T00:00:00Z
discovery: { url: http://10.10.10.200/506f6c1bc729377252232a0121247119, names: [ discovery.etcd.io ], size: 3, ip: 10.10.10.200 }
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    boot-at: 1.452s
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
    boot-at: 128ms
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
    boot-at: 932ms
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
  - name: late
    private-ipv4: 10.10.10.4
    boot-at: 8s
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
bugs:
  - discovery-over-admission
duration: 12s
