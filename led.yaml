cluster: 1
properties: [{ sometimes: { leader: none } }, { always: { leader: any }, tolerance: 1s }]
duration: 10s
