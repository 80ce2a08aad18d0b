// A cluster that was never healthy passes only if its faults account for each machine that is down.

import { expect, test } from 'vitest'
import { listUncausedProblems } from '../../../src/harness/verdict/outages.ts'
import { finish } from './finish.ts'

const STATIC = 'cluster: { size: 3, boot-at: 0s }\nduration: 6s'
const DISCOVERY =
  'etcd-version: "3.5"\ncluster: { size: 3, bootstrap: discovery, boot-at: [3s, 3s, 0s] }\nduration: 8s'
const flagOn = (machine: string, flag: string) =>
  `machines: [{ name: ${machine}, etcd: { flags: [${flag}] } }]`

const listMachines = (...args: Parameters<typeof finish>) => [
  ...new Set(listUncausedProblems(finish(...args)).map(({ machine }) => machine)),
]

const BAD_FLAG =
  '{ at: 1ms, crash: m3 }, { at: 2ms, boot: { machine: m3, flags: [--no-such-flag] } }'
const LOST =
  '{ at: 0s, when: { kind: discovery.registered, machine: m3 }, crash: { machine: m3, disk: wiped }, duration: 1s }'

test('running members may wait in discovery for one that has lost its disk', () => {
  expect(listMachines(DISCOVERY, [LOST])).toEqual([])
})

test('a member that does not start is not excused by a peer that has lost its disk', () => {
  expect(listMachines(`${DISCOVERY}\n${flagOn('m2', '--no-such-flag')}`, [LOST])).toEqual(['m2'])
})

test('a setting that etcd rejects is no fault', () => {
  expect(listMachines(STATIC, [BAD_FLAG])).toContain('m3')
})

test('a running member with a wrong token is not excused by a peer that is back', () => {
  const text = `${STATIC}\n${flagOn('m2', '--initial-cluster-token=other')}`

  expect(listMachines(text, ['{ at: 1ms, crash: m3, duration: 1s }'])).toContain('m2')
})

test.each([
  ['is excused by a fault during its boot', '{ at: 2s, pause: m1, duration: 1s }', []],
  ['is not excused without a fault', '', ['m1']],
])('a machine that has not received its user-data %s', (_, fault, machines) => {
  const scenario = `machines:
  - name: m1
    private-ipv4: 10.10.10.1
    datasources: [{ provider: ec2, available: never, user-data: "#cloud-config\\ncoreos:\\n  units:\\n    - { name: etcd.service, command: start }\\n" }]
duration: 6s`

  expect(listMachines(scenario, [fault])).toEqual(machines)
})
