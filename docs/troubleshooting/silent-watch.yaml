title: A watch stays open on a member that is cut off
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 6s, curl: { url: "http://10.10.10.3:2379/v3/watch", method: POST, body: '{"create_request": {"key": "aW52b2ljZXM="}}', timeout: 13s }, as: silent }
  # Fix: require a leader, as etcdctl does. The watch then fails, and resumes on another member.
  - { at: 6s, etcdctl: { run: watch invoices, from: operator, to: m3 }, as: strict }
  - { at: 7s, isolate: m3, as: cut }
  - { at: 8s, etcdctl: { run: put invoices 7, to: m1 } }
  - { at: 16s, etcdctl: { run: watch invoices --rev=3, to: m2 }, as: resumed }
  - { at: 20s, heal: cut }
expect:
  - { at: 15s, response: strict, output: { contains: "etcdserver: no leader" } }
  - { at: 17s, event: { kind: etcdctl.output, id: resumed } }
  - { at: 20s, response: silent, body: { matches: '^.*"created":true.*\n?$' } }
  - { at: 40s, healthy: true, on: m3, store: { orders: "42" } }
duration: 40s
