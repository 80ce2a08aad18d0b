#cloud-config

coreos:
  etcd:
    # use a new token for each cluster, and the same URL on all its machines
    discovery: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
    # multi-region deployments need $public_ipv4 in both addresses
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
   units:
    - name: etcd.service
      command: start
    - name: fleet.service
      command: start
