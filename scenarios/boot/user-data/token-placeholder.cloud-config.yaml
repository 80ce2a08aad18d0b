#cloud-config

coreos:
  etcd:
    # the placeholder was never replaced
    discovery: https://discovery.etcd.io/<token>
    # multi-region deployments need $public_ipv4 in both addresses
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
    - name: fleet.service
      command: start
