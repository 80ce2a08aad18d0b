#cloud-config

coreos:
  etcd:
    # use a new token for each cluster, and the same URL on all its machines
    discovery: http://10.10.10.202:4001/v2/keys/_etcd/registry/506f6c1bc729377252232a0121247119
    # the URL above points to a follower of the discovery cluster
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
    - name: fleet.service
      command: start
