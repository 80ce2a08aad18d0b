title: The metadata service is down while the machine boots
etcd-version: "0.4"
discovery: { url: "https://discovery.etcd.io/0123456789abcdef0123456789abcdef" }
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    datasources:
      - provider: ec2
        available: 310s
        user-data: |
          #cloud-config
          coreos:
            etcd:
              discovery: https://discovery.etcd.io/0123456789abcdef0123456789abcdef
              addr: $private_ipv4:4001
              peer-addr: $private_ipv4:7001
            units:
              - { name: etcd.service, command: start }
steps:
  # Fix: reboot once the metadata service is back.
  - { at: 320s, reboot: m1 }
  - { at: 326s, put: { key: /orders, value: "42" } }
expect:
  - { by: 305s, on: m1, journal: "No datasources available in time" }
  - { at: 328s, healthy: true, on: m1, store: { /orders: "42" } }
duration: 328s
