title: A machine that reaches no registered peer bootstraps a second cluster
source: injected bug assume-dead-means-new
etcd-version: "0.4"
seed: "1"
expected-failure: [one-bootstrap-per-token, one-cluster-per-token]
start: 2014-08-10T00:00:00Z
discovery: { url: http://10.10.10.200/506f6c1bc729377252232a0121247119, names: [ discovery.etcd.io ], ip: 10.10.10.200 }
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    boot-at: 0s
    user-data: |
      #cloud-config
      coreos:
        etcd:
          discovery: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
          addr: $private_ipv4:4001
          peer-addr: $private_ipv4:7001
        units:
          - name: etcd.service
            command: start
  - name: m2
    private-ipv4: 10.10.10.2
    boot-at: 3s
    user-data: |
      #cloud-config
      coreos:
        etcd:
          discovery: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
          addr: $private_ipv4:4001
          peer-addr: $private_ipv4:7001
        units:
          - name: etcd.service
            command: start
steps:
  - { at: 2s, partition: [ [ m1 ], [ m2 ] ] }
bugs:
  - assume-dead-means-new
# m2 waits for a random time between its attempts to join.
duration: 35s
