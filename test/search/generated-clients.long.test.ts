import { describe, expect, test } from 'vitest'
import type { CaseOptions } from '../../src/search/scenario-cases.ts'
import { shrinkScenario } from '../../src/search/shrink/scenario.ts'
import { isWorkloadStep } from '../../src/search/strategies/generated-clients.ts'
import { createSubject, findCase, hasFailed, listSeeds, runText } from './subjects.ts'

const PLAIN = 'cluster: 3\nduration: 10s\n'
const RESTARTS = { faults: { kinds: ['crash'], after: '7s', max: 1 } } as const

const listClients = (text: string, options: CaseOptions = RESTARTS) =>
  listSeeds(4).flatMap((seed) =>
    createSubject(text, options, seed).run().faults.filter(isWorkloadStep),
  )

test.each(['0.4', '3.4', '3.7'])('the clients complete requests on %s', (version) => {
  const text = `etcd-version: "${version}"\n${PLAIN}`
  const { hasClients, run } = findCase(text, RESTARTS, ({ faults }) => faults.some(isWorkloadStep))

  expect([hasClients, run.failures]).toEqual([true, []])
})

test('they start after the last step of the scenario', () => {
  const clients = listClients(`${PLAIN}steps: [{ at: 6.5s, put: { key: a, value: b } }]`)

  expect(clients).not.toEqual([])
  for (const { at } of clients) expect(Number.parseFloat(`${at}`)).toBeGreaterThanOrEqual(7.5)
})

describe('there are none', () => {
  test('if they are excluded', () =>
    expect(listClients(PLAIN, { faults: { ...RESTARTS.faults, exclude: ['workload'] } })).toEqual(
      [],
    ))

  test('beside a property that counts events', () =>
    expect(
      listClients(`${PLAIN}properties: [{ always: { event: { kind: lease.expired }, count: 0 } }]`),
    ).toEqual([]))

  test('beside a written workload', () =>
    expect(listClients(`${PLAIN}steps: [{ at: 5s, workload: { for: 1s } }]`)).toEqual([]))
})

test.each([
  ['entry-applied-twice', true],
  ['term-reset-on-restart', false],
])('shrinking a failure with %s keeps them: %s', async (bug, isNeeded) => {
  const options = isNeeded ? RESTARTS : {}
  const failed = findCase(
    `${PLAIN}bugs: [${bug}]\n`,
    options,
    (one) => hasFailed(one) && one.faults.some(isWorkloadStep),
  )
  const { yaml, hasGeneratedClients } = await shrinkScenario(failed)

  expect([hasGeneratedClients, yaml.includes('generated-clients')]).toEqual([isNeeded, isNeeded])
  expect(runText(yaml).verdict.kind).toBe('failed')
})
