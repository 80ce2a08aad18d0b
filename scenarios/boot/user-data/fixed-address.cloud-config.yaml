#cloud-config

coreos:
  etcd:
    # use a new token for each cluster, and the same URL on all its machines
    discovery: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
    # literal addresses: this provider does not support $private_ipv4
    addr: 10.10.10.3:4001
    peer-addr: 10.10.10.3:7001
  units:
    - name: etcd.service
      command: start
    - name: fleet.service
      command: start
