import { expect, test } from 'vitest'
import { runScenario } from '../../../src/index.ts'
import { parseText } from '../../search/subjects.ts'
import { roundTrip } from './round-trip.ts'

const parse = (step: string, expectation: string) =>
  parseText(`
cluster: 1
steps:
  - { at: 4s, slow-disk: { machine: m1, by: 1ms }, as: slow, allow-failure: true }
  - { at: 4s, etcdctl: watch a, as: watcher, allow-failure: true }
  - { at: 5s, ${step} }
expect: [{ ${expectation} }]
duration: 12s`)

const applied = (name: string) => `event: { kind: action.applied, action.id: ${name} }`

test.each([
  'heal: slow',
  'heal: true',
  'disconnect: watcher',
  'reboot: m1',
  'reboot: leader',
  'select: { role: leader, as: first }',
  'audit: true',
])('the name of the step "%s" matches action.id, also in the saved scenario', (step) => {
  const named = parse(`${step}, as: it`, `by: 12s, ${applied('it')}, count: 1`)

  for (const one of [named, roundTrip(named)])
    expect(runScenario(one).expectations).toMatchObject([{ holds: true }])
})

test('a named heal still matches the name of its fault, and keeps its fingerprint', () => {
  const run = (step: string) => runScenario(parse(step, `by: 12s, ${applied('slow')}, count: 2`))

  expect(run('heal: slow, as: it')).toMatchObject({
    failures: [],
    fingerprint: run('heal: slow').fingerprint,
  })
})

test.each(['never: { EVENT }', 'at: 12s, EVENT, count: 0'])(
  '"%s" warns only of an unknown name',
  (form) => {
    const waiting = 'reboot: m1, as: it, when: { kind: machine.crashed }, allow-failure: true'
    const warn = (name: string) =>
      runScenario(parse(waiting, form.replace('EVENT', applied(name)))).warnings

    expect(warn('it')).toEqual([])
    expect(warn('typo')[0]?.message).toContain('no event of the run has the action.id "typo"')
  },
)
