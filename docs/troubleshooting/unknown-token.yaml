title: The discovery token does not exist
description: "The discovery service has no _config/size key for the token."
discovery: { size: 3 }
cluster: { size: 1, bootstrap: discovery, flags: [--discovery-token=another-token] }
expect:
  - { by: 10s, on: m1, journal: "size key not found" }
duration: 10s
