#cloud-config

coreos:
  etcd:
    # use a new token for each cluster, and the same URL on all its machines
    discovery: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
    - name: web.service
      # enabled: on later boots systemd starts this unit, and etcd as its dependency
      enable: true
      command: start
      content: |
        [Unit]
        Requires=etcd.service
        After=etcd.service

        [Service]
        ExecStart=/usr/bin/sleep infinity

        [Install]
        WantedBy=multi-user.target
