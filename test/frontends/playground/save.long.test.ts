import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  type AddedStep,
  SERVICE_LOSES_DATA,
  type UntimedStep,
} from '../../../src/frontends/playground/added-step.ts'
import { exportRun } from '../../../src/frontends/playground/save.ts'
import { listUnsavedSteps } from '../../../src/frontends/playground/saved-steps.ts'
import { runScenario } from '../../../src/index.ts'
import { propertyRuns } from '../../support/long-suite.ts'
import { LIBRARY, playValid, saveScenario, specOf } from './library.ts'

const CRASH = { at: '5s', crash: 'm1' }

const specOfText = (scenario: string, steps: readonly AddedStep[] = [CRASH], files = {}) =>
  specOf({ file: 'a.yaml', edits: { scenario, ...files }, steps })

test.each([
  [
    '# Why.\ncluster: 3   # Size.\nsteps: []\nduration: 40s\n',
    '# Why.\ncluster: 3   # Size.\nsteps:\n  - STEP\nduration: 40s\n',
  ],
  [
    'cluster: 3\r\nduration: &end 9s # End.\r\nexpect: [{ at: *end, healthy: true }]\r\n',
    'cluster: 3\r\nduration: 35s # End.\r\nexpect: [{ at: 9s, healthy: true }]\r\nsteps:\r\n  - STEP\r\n',
  ],
  [
    'cluster: 3\n# Recorded.\nsteps-file: s.ndjson # On Monday.\nduration: 40s\n',
    'cluster: 3\n# Recorded.\n# On Monday.\nduration: 40s\nsteps:\n  - { at: 4s, crash: m2 }\n  - STEP\n',
  ],
])('Save changes only what it must in %j', (text, expected) => {
  const spec = specOfText(text, [CRASH], { 's.ndjson': '{"at":"4s","crash":"m2"}\n' })

  expect(exportRun(spec, LIBRARY, 'yaml').text).toBe(
    expected.replace('STEP', '{ at: 5s, crash: m1, allow-failure: true }'),
  )
})

test('Save names the error of a text, and keeps its line ends', () => {
  const { text, error } = exportRun(specOfText('cluster: 3\r\nduraton: 9s\r\n'), LIBRARY, 'yaml')

  expect(error?.line).toBeDefined()
  expect(text).toMatch(/^cluster: 3\r\nduraton: 9s\r\n(#.*\r\n)+$/)
})

test('a step is not added to a file that has it, also if it has been moved since', () => {
  const before = 'cluster: 3\nduration: 9s\n'
  const steps = [CRASH, { at: '6s', wait: true } as const]
  const { text } = exportRun(specOfText(before, steps), LIBRARY, 'yaml')
  const list = (onDisk: string, added = steps, isOfThisTab = true) =>
    listUnsavedSteps(
      specOfText(onDisk, added),
      LIBRARY,
      isOfThisTab ? { before: [before], text, steps } : undefined,
    )
  const later = { at: '7s', crash: 'm2' }

  expect(list(text, [...steps, later])).toEqual([later])
  expect(list(text, [CRASH], false)).toEqual([])
  expect(list(text.replace('at: 5s', 'at: 4s'), [CRASH])).toEqual([])
  expect(list(`${before}seed: 2\n`)).toEqual(steps)
})

test('a step is kept if the file has one with the same fields and more', () => {
  const text = 'cluster: 3\nsteps: [{ at: 5s, crash: m1, duration: 2s }]\nduration: 9s\n'

  expect(listUnsavedSteps(specOfText(text), LIBRARY, undefined)).toEqual([CRASH])
})

const ACTIONS: readonly UntimedStep[] = [
  ...['m1', 'm2', 'm4'].flatMap((name) => [{ boot: name }, { crash: name }, { isolate: name }]),
  { join: 'm4' },
  { wipe: 'm1' },
  { heal: true },
  { put: { key: 'a', value: 'b', from: 'm3' } },
]

const checkSandbox = (scenarioName: string, actions: readonly UntimedStep[]) => {
  const steps = actions.map((action, index) => ({ at: `${15 + 5 * index}s`, ...action }))

  expect(runScenario(saveScenario({ scenarioName, steps })).failures).toEqual([])
}

test('the regression scenario of a sandbox passes, also if etcd exits', () => {
  checkSandbox('sandbox:3.6:3:discovery', [{ boot: 'm4' }])
  checkSandbox('sandbox:3.6:3:discovery', [SERVICE_LOSES_DATA, { boot: 'm4' }])
  const names = fc.constantFrom('sandbox', 'sandbox:3.4:3', 'sandbox:3.6:3:discovery')
  const actions = fc.array(fc.constantFrom(...ACTIONS), { minLength: 1, maxLength: 3 })
  fc.assert(fc.property(names, actions, checkSandbox), { numRuns: propertyRuns(60) })
}, 600_000)

test('the caption of a skipped week names nothing that happens after it', () => {
  const steps = [{ at: '20.000001s', 'skip-week': true } as const]
  const { stops, frames } = playValid({ scenarioName: 'stale-token', steps }).playback
  const week = stops.findIndex(({ text }) => text.includes('Seven days'))

  const shown = stops.slice(week, week + 2).map(({ text, last }) => [text, frames[last]?.t])

  expect(shown).toEqual([
    ['Seven days have passed.', 604_820e6],
    [expect.stringContaining('m4'), 604_830e6],
  ])
})
