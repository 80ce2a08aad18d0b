title: A port is in use
description: "\"ss -ltnp\" shows another process on the port, or the client and peer URLs have the same port."
cluster: { size: 1, flags: ["--listen-client-urls=http://10.10.10.1:2380"] }
expect:
  - { by: 10s, on: m1, journal: "address already in use" }
duration: 10s
