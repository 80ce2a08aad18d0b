import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import {
  type AddedStep,
  appendStep,
  type UntimedStep,
} from '../../../src/frontends/playground/added-step.ts'
import {
  createRemovalStep,
  findSandboxFor,
  formatSandboxName,
  formatSandboxScenario,
  parseSandboxName,
} from '../../../src/frontends/playground/sandbox.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'
import { playValid, saveScenario } from './library.ts'

/** Times the steps as the page does when each follows the end of the run. */
const session = (...steps: readonly UntimedStep[]): readonly AddedStep[] =>
  steps.reduce<readonly AddedStep[]>(
    (earlier, step, position) => appendStep(earlier, seconds(15 + 30 * position) - 1, step),
    [],
  )

const VALUE = `-it's "é" & $`

function checkRegression(scenarioName: string): void {
  const version = parseSandboxName(scenarioName)?.version ?? '3.6'
  const steps = session(
    { put: { key: '/a b', value: VALUE, from: 'm2' } },
    { join: 'm4' },
    { stop: 'm1' },
    createRemovalStep('m1', { name: 'm2', ip: '10.10.10.2' }, version),
    { join: 'm5' },
    { crash: 'm2' },
  )
  const spec = { scenarioName, steps }
  const saved = saveScenario(spec)
  const run = runScenario(saved)

  expect([run.verdict, run.warnings]).toEqual([{ kind: 'passed' }, []])
  expect(run.fingerprint).toBe(playValid(spec).fingerprint)
  expect(saved.expect.flatMap(({ assertions }) => assertions)).toEqual(
    expect.arrayContaining([
      { kind: 'members', machines: ['m2', 'm3', 'm4', 'm5'], on: null },
      { kind: 'store', on: 'm5', key: '/a b', value: VALUE },
    ]),
  )
  const withoutJoiner = { ...saved, steps: saved.steps.toSpliced(4, 1) }
  expect(runScenario(withoutJoiner).verdict.kind).toBe('failed')
}

longTest(
  'saves a session as a scenario that passes, and fails if the cluster behaves differently',
  () => {
    // One sandbox for each way to change the membership.
    for (const name of ['0.4:3', '0.4:3:discovery', '3.6:3', '3.5:3:discovery'])
      checkRegression(`sandbox:${name}`)
  },
)

longTest('the steps of a link give the same run when they are pasted into a scenario', () => {
  const steps = session({ put: { key: 'a', value: 'b', from: 'm1' } }, { isolate: 'leader' })
  const played = playValid({ scenarioName: 'sandbox:3.6:3', steps })
  const sandbox = formatSandboxScenario({ version: '3.6', size: 3, bootstrap: 'static' }, [])
  const text = `${sandbox.replace('15s', `${played.endedAt}us`)}steps: ${JSON.stringify(steps)}`

  const run = runScenario(parseScenario(text, { file: 'pasted.yaml', read: () => undefined }))

  expect(run.verdict).toEqual({ kind: 'passed' })
  expect(run.fingerprint).toBe(played.fingerprint)
})

longTest('shows why etcd refuses a new member', () => {
  const spec = { scenarioName: 'sandbox:3.6:3', steps: session({ stop: 'm3' }, { join: 'm4' }) }
  const { commandResults } = playValid(spec)

  expect(commandResults).toMatchObject([
    null,
    { isOk: false, output: expect.stringContaining('unhealthy cluster') },
  ])
  expect(runScenario(saveScenario(spec)).verdict).toEqual({ kind: 'passed' })
})

/** Starts each action when the previous one has settled, as the page does. Returns the run after each. */
function playActions(scenarioName: string, ...actions: readonly UntimedStep[]) {
  let steps: readonly AddedStep[] = []
  let endedAt = seconds(15)
  return actions.map((action) => {
    steps = appendStep(steps, endedAt - 1, action)
    const run = playValid({ scenarioName, steps })
    const durationUs = run.endedAt - endedAt
    endedAt = run.endedAt
    return { durationUs, captions: run.playback.stops.map(({ text }) => text) }
  })
}

longTest('an action takes as long as its effects, and only a wait takes 30 s', () => {
  const [write, crash, wait] = playActions(
    'sandbox:3.6:3',
    { put: { key: 'a', value: 'b', from: 'm1' } },
    { crash: 'm2' },
    { wait: true },
  )

  expect(write?.durationUs).toBe(seconds(2))
  expect(crash?.durationUs).toBeLessThanOrEqual(seconds(4))
  expect(crash?.captions.at(-1)).toMatch(/^m2 loses power\. .* becomes leader\.$/)
  expect(wait).toEqual({
    durationUs: seconds(30),
    captions: [...(crash?.captions ?? []), '30 s pass.'],
  })
})

longTest('a restart loop neither prolongs the next action nor fills its caption', () => {
  const [boot, crash] = playActions('sandbox:3.6:3:discovery', { boot: 'm4' }, { crash: 'm1' })

  expect(boot?.captions.at(-1)).toMatch(/cluster is full\. m4 keeps trying to start\.$/)
  expect(crash?.durationUs).toBeLessThanOrEqual(seconds(2))
  expect(crash?.captions.at(-1)).toBe('m1 loses power. m4 keeps trying to start.')
})

longTest('the caption at rest says that a quorum is awaited', () => {
  const runs = playActions('sandbox', { crash: 'm2' }, { crash: 'm3' })

  expect(runs.at(-1)?.captions.at(-1)).toBe('m3 loses power. m1 waits for a quorum (1 of 3).')
})

test.each([
  ['new-cluster', 'sandbox:0.4:3:discovery'],
  ['one-write', 'sandbox:3.6:3'],
])('%s leads to %s', (scenarioName, name) => {
  expect(formatSandboxName(findSandboxFor(playValid({ scenarioName })))).toBe(name)
})

test.each(['sandbox:3.6:0', 'sandbox:3.6:8', 'sandbox:2.0:3', 'sandbox:3.6', 'sandbox:3.6:3:x'])(
  '%s is not a sandbox',
  (name) => {
    expect(parseSandboxName(name)).toBeUndefined()
  },
)
