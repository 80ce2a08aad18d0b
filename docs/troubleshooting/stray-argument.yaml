title: The command line has a word that is not a flag
description: "A boolean flag is followed by \"true\" or \"false\" without \"=\", or a value contains a space."
cluster: { size: 1, flags: ["--enable-pprof", "false"] }
expect:
  - { by: 10s, on: m1, journal: "is not a valid flag" }
duration: 10s
