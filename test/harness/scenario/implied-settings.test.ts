import { expect, test } from 'vitest'
import { DEFAULT_ETCD_VERSION } from '../../../src/base/version.ts'
import { runScenario } from '../../../src/harness/run/run.ts'
import { scenario } from '../../../src/index.ts'

const withUserData = (lines: string, options = {}) =>
  scenario({
    cluster: { size: 1, 'user-data': `#cloud-config\n${lines}\n`, ...options },
    duration: '1s',
  })

test('the section coreos.etcd implies etcd 0.4 in flow style too', () => {
  expect(withUserData('coreos: { etcd: { name: one } }').etcdVersion).toBe('0.4')
})

test('the content of a file does not imply a version', () => {
  const file = 'write_files:\n  - path: /compose.yaml\n    content: |\n      etcd: {}'

  expect(withUserData(`coreos: {}\n${file}`).etcdVersion).toBe(DEFAULT_ETCD_VERSION)
})

test('a comment about discovery-srv does not conflict with a static bootstrap', () => {
  expect(() => withUserData('# discovery-srv: example.com', { bootstrap: 'static' })).not.toThrow()
})

test('a machine of `cluster.user-data` has a public address, which its etcd can advertise', () => {
  const units = 'units: [{ name: etcd.service, command: start }]'
  const userData = `#cloud-config\ncoreos:\n  etcd: { addr: "$public_ipv4:4001" }\n  ${units}\n`
  const loaded = scenario({
    cluster: { size: 1, 'user-data': userData },
    expect: [{ at: '10s', healthy: true }],
    duration: '10s',
  })

  expect(loaded.machines).toMatchObject([{ privateIpv4: '10.10.10.1', publicIpv4: '203.0.113.1' }])
  expect(runScenario(loaded).failures).toEqual([])
})

test('a boolean or a number in `env` becomes a string', () => {
  const env = { ETCD_PRE_VOTE: true, ETCD_SNAPSHOT_COUNT: 5, ETCD_AUTO_COMPACTION_RETENTION: 0.5 }
  const { machines, steps } = scenario({
    machines: [
      { name: 'm1', 'private-ipv4': '10.0.0.1', etcd: { env } },
      { name: 'm2', 'private-ipv4': '10.0.0.2', bare: true },
    ],
    steps: [{ at: '0s', start: { machine: 'm2', env } }],
    duration: '1s',
  })

  const expected = {
    env: { ETCD_PRE_VOTE: 'true', ETCD_SNAPSHOT_COUNT: '5', ETCD_AUTO_COMPACTION_RETENTION: '0.5' },
  }
  expect([machines[0]?.etcd, steps[0]?.actions[0]]).toMatchObject([expected, expected])
})

test.each([
  ['3.5', 'http://10.10.10.200:2379/v2/keys/t/00112233445566778899aabbccddeeff'],
  ['3.4', 'https://etcd.example.com/v2/keys/discovery/6c007a14-875d-53d9-bf0e-f5a6fc0257c8'],
  ['0.4', 'http://10.10.10.10:4001/v2/keys/testcluster'],
] as const)('on etcd %s, the discovery URL %s implies a registry', (version, url) => {
  const loaded = scenario({
    'etcd-version': version,
    cluster: { size: 1, bootstrap: 'discovery', 'boot-at': '3s' },
    discovery: { url },
    expect: [{ at: '15s', healthy: true }],
    duration: '15s',
  })

  expect(runScenario(loaded).failures).toEqual([])
})
