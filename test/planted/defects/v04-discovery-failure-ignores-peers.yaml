title: The discovery service is down, and a new machine has a backup list of peers
etcd-version: "0.4"
cluster: { size: 3, spares: 1, bootstrap: discovery }
machines:
  - { name: m4, etcd: { flags: [-peers=10.10.10.1:7001] } }
steps:
  - { at: 15s, discovery: refusing }
  - { at: 16s, boot: m4 }
duration: 25s
