import { expect, test } from 'vitest'
import { Simulation, scenario } from '../../src/index.ts'

const network = {
  latency: '0s',
  'service-time': '0s',
  'start-time': '0s',
  'fsync-latency': '0s',
} as const

const RESTART_LOOP = `#cloud-config
coreos:
  units:
    - name: etcd2.service
      command: start
      content: |
        [Service]
        ExecStart=/usr/bin/etcd2 --bad-flag
        Restart=always
        RestartSec=0
        StartLimitInterval=0
`

test.each([
  [
    'a workload',
    scenario({
      cluster: 3,
      network,
      steps: [{ at: '5s', workload: { for: '10s', pause: '0s' } }],
      duration: '30s',
    }),
  ],
  [
    'a restart loop',
    scenario({
      machines: [
        { name: 'm1', 'private-ipv4': '10.0.0.1', 'boot-at': '0s', 'user-data': RESTART_LOOP },
      ],
      network,
      duration: '30s',
    }),
  ],
])(
  '%s without any delay is an error',
  (_, stalled) => {
    expect(() => Simulation.start(stalled).runToEnd({ maxEvents: 160_000 })).toThrow(
      /Virtual time is stuck at/,
    )
  },
  120_000,
)
