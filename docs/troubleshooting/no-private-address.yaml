title: The provider does not supply $private_ipv4
etcd-version: "0.4"
discovery: { url: "https://discovery.etcd.io/0123456789abcdef0123456789abcdef" }
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    provider: config-drive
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
  # Fix: write the address itself.
  - at: 10s
    reboot:
      machine: m1
      user-data: |
        #cloud-config
        coreos:
          etcd:
            discovery: https://discovery.etcd.io/0123456789abcdef0123456789abcdef
            addr: 10.10.10.1:4001
            peer-addr: 10.10.10.1:7001
          units:
            - { name: etcd.service, command: start }
  - { at: 16s, put: { key: /orders, value: "42" } }
expect:
  - { by: 7s, on: m1, journal: "missing protocol scheme" }
  - { at: 18s, healthy: true, on: m1, store: { /orders: "42" } }
duration: 18s
