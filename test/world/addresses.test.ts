import { expect, test } from 'vitest'
import { renderRunJournal } from '../../src/harness/view/journal.ts'
import { runScenario, scenario } from '../../src/index.ts'

test.each([
  ['0.4', 4001, { ETCD_NAME: 'm1', ETCD_BIND_ADDR: '127.0.0.1:4001' }],
  ['3.4', 2379, { ETCD_ENABLE_V2: 'true' }],
] as const)(
  'etcd %s bound to loopback refuses connections to other addresses',
  (etcdVersion, port, env) => {
    const request = (from: string, host: string) => ({
      at: '5s',
      curl: { from, url: `http://${host}:${port}/v2/keys/` },
      as: `${from} ${host}`,
    })
    const run = runScenario(
      scenario({
        title: 'Addresses',
        'etcd-version': etcdVersion,
        seed: '1',
        machines: [
          { name: 'm1', 'private-ipv4': '10.10.10.1', bare: true },
          { name: 'm2', 'private-ipv4': '10.10.10.2', bare: true },
        ],
        steps: [
          { at: '0s', start: { machine: 'm1', env } },
          request('m1', '127.0.0.1'),
          // Dialling 0.0.0.0 connects to the local host.
          request('m1', '0.0.0.0'),
          request('m1', '10.10.10.1'),
          request('m2', '10.10.10.1'),
          request('m2', '0.0.0.0'),
        ],
        expect: [
          { at: '9s', response: 'm1 127.0.0.1', status: 200 },
          { at: '9s', response: 'm1 0.0.0.0', status: 200 },
          { at: '9s', response: 'm1 10.10.10.1', failure: 'refused' },
          { at: '9s', response: 'm2 10.10.10.1', failure: 'refused' },
          { at: '9s', response: 'm2 0.0.0.0', failure: 'refused' },
        ],
        duration: '10s',
      }),
    )

    expect(run.verdict).toEqual({ kind: 'passed' })
  },
)

test('a dial of an invalid IP address fails at the DNS lookup', () => {
  const args = [
    '--name=m1',
    '--listen-peer-urls=http://10.0.0.1:2380',
    '--initial-advertise-peer-urls=http://10.0.0.1:2380',
    '--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.256:2380',
  ]
  const run = runScenario(
    scenario({
      'etcd-version': '3.4',
      machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', etcd: { flags: args } }],
      duration: '20s',
    }),
  )

  const journal = renderRunJournal(run, {}).join('\n')
  expect(journal).toContain('dial tcp: lookup 10.0.0.256: no such host')
  expect(journal).not.toContain('i/o timeout')
})
