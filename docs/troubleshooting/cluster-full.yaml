title: The discovery token has reached its size
description: "As many other machines as the token's size have registered, in this cluster or in an earlier one."
discovery: { size: 1 }
cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 5s] }
expect:
  - { by: 12s, on: m2, journal: "cluster is full" }
duration: 12s
