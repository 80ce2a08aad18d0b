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
            # Flatcar ships etcd 3.5, which has no v3 discovery.
            Environment=ETCD_IMAGE_TAG=v3.6.14
            EnvironmentFile=/run/metadata/flatcar
            ExecStart=
            ExecStart=/usr/lib/coreos/etcd-wrapper $ETCD_OPTS \
              --listen-peer-urls="http://${COREOS_EC2_IPV4_LOCAL}:2380" \
              --listen-client-urls="http://0.0.0.0:2379" \
              --initial-advertise-peer-urls="http://${COREOS_EC2_IPV4_LOCAL}:2380" \
              --advertise-client-urls="http://${COREOS_EC2_IPV4_LOCAL}:2379" \
              --discovery-token=my-cluster \
              --discovery-endpoints="http://discovery.example.com:2379"
