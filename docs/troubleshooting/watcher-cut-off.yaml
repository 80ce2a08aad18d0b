title: A watch stays open while its client is cut off
etcd-version: "3.5"
cluster: 3
hosts: [app]
steps:
  - { at: 5s, etcdctl: put orders 42 }
  - { at: 6s, etcdctl: { run: watch invoices, from: app, to: m1 }, as: watcher }
  - { at: 7s, isolate: app, as: cut }
  - { at: 8s, etcdctl: { run: put invoices 7, to: m1 } }
  # Fix: repair the client's network. The watch then delivers what it has missed.
  - { at: 12s, heal: cut }
expect:
  - { never: { event: { kind: etcdctl.output, id: watcher } }, until: 12s }
  - { at: 11s, healthy: true, on: m1, store: { invoices: "7" } }
  - { by: 25s, since: 12s, event: { kind: etcdctl.output, id: watcher } }
  - { at: 25s, healthy: true, on: m1, store: { orders: "42" } }
duration: 25s
