import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'

test.each([
  ['0.4', 4001, { ETCD_NAME: 'm1', ETCD_BIND_ADDR: '127.0.0.1:4001' }],
  ['3.4', 2379, { ETCD_ENABLE_V2: 'true' }],
] as const)('etcd %s that listens on the loopback answers nobody else', (edition, port, env) => {
  const ask = (via: string, host: string) => ({
    at: '5s',
    do: { curl: { via, url: `http://${host}:${port}/v2/keys/` } },
    as: `${via} ${host}`,
  })
  const run = runScenario(
    scenario({
      title: 'Addresses',
      edition,
      seed: '1',
      machines: [
        { name: 'm1', 'private-ipv4': '10.10.10.1', bare: true },
        { name: 'm2', 'private-ipv4': '10.10.10.2', bare: true },
      ],
      steps: [
        { at: '0s', do: { start: { machine: 'm1', env } } },
        ask('m1', '127.0.0.1'),
        // The address that stands for all is the local system to who dials it.
        ask('m1', '0.0.0.0'),
        ask('m1', '10.10.10.1'),
        ask('m2', '10.10.10.1'),
        ask('m2', '0.0.0.0'),
      ],
      expect: [
        { at: '9s', response: 'm1 127.0.0.1', status: 200 },
        { at: '9s', response: 'm1 0.0.0.0', status: 200 },
        { at: '9s', response: 'm1 10.10.10.1', failure: 'refused' },
        { at: '9s', response: 'm2 10.10.10.1', failure: 'refused' },
        { at: '9s', response: 'm2 0.0.0.0', failure: 'refused' },
      ],
      ends: '10s',
    }),
  )

  expect(run.verdict).toEqual({ kind: 'passed' })
})
