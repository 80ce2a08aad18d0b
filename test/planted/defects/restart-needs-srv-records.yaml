title: A member restarts after its SRV records are gone
etcd-version: "3.6"
cluster: { size: 3, bootstrap: dns }
steps:
  - { at: 10s, dns: { state: unknown-host, name: [_etcd-server._tcp.example.com, _etcd-server-ssl._tcp.example.com] }, allow-failure: true }
  - { at: 15s, reboot: m3 }
duration: 25s
