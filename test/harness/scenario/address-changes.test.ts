import { expect, test } from 'vitest'
import { staticMemberFlags } from '../../../src/etcd/shared/member-flags.ts'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import { runScenario, type Step, scenario } from '../../../src/index.ts'
import { roundTrip } from './round-trip.ts'

const IP = '10.10.10.50'
const flags = [
  ...staticMemberFlags({
    name: 'm1',
    peerUrl: `http://${IP}:2380`,
    clientUrl: `http://${IP}:2379`,
  }),
]
const move = { at: '5s', reboot: { machine: 'm1', 'private-ipv4': IP, etcd: { flags } } }
const workload = { at: '12s', workload: { for: '1s', to: ['m1'] } }
const select = { at: '5s', select: { role: 'leader', as: 'first' } } as const

test.each<[string, (Step & { at: string })[]]>([
  ['a workload', [move, workload]],
  [
    'a workload after a triggered reboot',
    [{ ...move, when: { kind: 'action.applied' } }, select, workload],
  ],
  ['a request to an earlier alias', [select, move, { at: '12s', put: { key: '/a', to: 'first' } }]],
])('%s calls the new address, also in the saved scenario', (_, steps) => {
  const written = scenario({ cluster: 1, steps, duration: '20s' })

  for (const one of [written, roundTrip(written)])
    expect(runScenario(one)).toMatchObject({ failures: [], warnings: [] })
})

test.each([
  ['the scenario', [move], [workload]],
  ['the same list', [], [workload, move]],
])('an added step calls the address that a step of %s gives by then', (_, steps, added) => {
  const [step] = parseSteps(added, { scenario: scenario({ cluster: 1, steps, duration: '20s' }) })

  expect(step?.actions).toMatchObject([{ endpoints: [`http://${IP}:2379`] }])
})
