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
            ExecStart=/usr/lib/coreos/etcd-wrapper $ETCD_OPTS \
              --enable-v2=true --name=same \
              --listen-peer-urls="http://${COREOS_EC2_IPV4_LOCAL}:2380" \
              --listen-client-urls="http://0.0.0.0:2379,http://0.0.0.0:4001" \
              --initial-advertise-peer-urls="http://${COREOS_EC2_IPV4_LOCAL}:2380" \
              --advertise-client-urls="http://${COREOS_EC2_IPV4_LOCAL}:2379,http://${COREOS_EC2_IPV4_LOCAL}:4001" \
              --discovery="https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3"
