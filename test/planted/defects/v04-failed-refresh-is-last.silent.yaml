title: A refresh waits for a silent discovery service for longer than its interval
etcd-version: "0.4"
cluster: { size: 1, bootstrap: discovery }
steps:
  - { at: 20h59m, discovery: silent, duration: 30h }
  - { at: 62h59m, discovery: refusing, duration: 2m }
duration: 240h
