title: A surplus machine boots after the discovery service has recovered from a kill
etcd-version: "3.5"
cluster: { size: 1, spares: 1, bootstrap: discovery }
discovery: { service: public-2019 }
allow-etcd-failure: true
steps:
  - { at: 6s, kill: discovery }
  - { at: 16s, boot: m2 }
duration: 20s
