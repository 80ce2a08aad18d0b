# The base of the scenarios in this folder. It has no duration, so it is not run by itself.
etcd-version: ["3.5", "3.6"]
cluster: { size: 3, bootstrap: discovery }
