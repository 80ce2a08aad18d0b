import { expect, test } from 'vitest'
import { listChangedOperations } from '../../../src/analysis/render/playback/client-operations.ts'
import { seconds } from '../../../src/base/time.ts'
import {
  type AddedStep,
  appendStep,
  type UntimedStep,
} from '../../../src/frontends/playground/added-step.ts'
import { clustersAt } from '../../../src/frontends/playground/quorum.ts'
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
  const sandbox = formatSandboxScenario({ version: '3.6', size: 3, bootstrap: 'static' })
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

  expect(runs.at(-1)?.captions.at(-1)).toBe(
    'm3 loses power. The cluster has no quorum. m1 waits for a quorum (2 of 3).',
  )
})

longTest('the sides that lack a quorum share a sentence', () => {
  const { text } = restOf('sandbox', [
    { at: '15s', isolate: 'm1' },
    { at: '17s', isolate: 'm3' },
  ])

  expect(text.match(/waits? for a quorum/g)).toEqual(['wait for a quorum'])
})

/** Returns the caption and the picture on which a session rests. */
function restOf(scenarioName: string, steps: readonly AddedStep[]) {
  const run = playValid({ scenarioName, steps })
  const stop = run.playback.stops.at(-1) ?? expect.fail()
  const frame = run.playback.frames[stop.last] ?? expect.fail()
  const requests = listChangedOperations(run.playback.raft?.operations ?? [], 0, frame.seq)
  return { text: stop.text, clusters: clustersAt(run.playback, frame), requests }
}

longTest('a removed member is outside its cluster, and the caption gives the new quorum', () => {
  for (const version of ['0.4', '3.6'] as const) {
    const { text, clusters } = restOf(`sandbox:${version}:3:discovery`, [
      { at: '15s', ...createRemovalStep('m3', { name: 'm1', ip: '10.10.10.1' }, version) },
      { at: '17s', stop: 'm3' },
    ])

    expect(text).toContain('m3 is removed. The quorum is now 2 of 2.')
    expect(clusters).toMatchObject([{ members: ['m1', 'm2'], voterCount: 2 }])
  }
})

longTest('the history shows the outcome of a removal on 0.4, and not its binary response', () => {
  const steps = session(createRemovalStep('m3', { name: 'm1', ip: '10.10.10.1' }, '0.4'))
  const run = playValid({ scenarioName: 'sandbox:0.4:3:discovery', steps })

  expect(run.commandResults).toMatchObject([{ isOk: true, output: 'Removed.' }])
})

longTest('a full caption keeps the change of leader', () => {
  const { text } = restOf('sandbox:3.6:3', [
    { at: '15s', isolate: 'm2' },
    { at: '15.001s', put: { key: 'color', value: 'blue', from: 'm2' } },
  ])

  expect(text).toMatch(/m[13] requests votes, wins a quorum and becomes leader/)
})

longTest('a heal names every fault that it ends, and the return of the quorum', () => {
  const steps = session({ isolate: 'm1', as: 'n' }, { isolate: 'm3', as: 'n' }, { heal: 'n' })

  expect(restOf('sandbox:3.6:3', steps).text).toMatch(/m1 heals.*m3 heals.*now has a quorum/)
})

longTest('says in words why a machine that was not added exits', () => {
  expect(restOf('sandbox:3.6:3', session({ boot: 'm4' })).text).toContain(
    'm4 exits, because it is not on the member list.',
  )
})

longTest('shows a refusal once, although several members give it', () => {
  const steps = session({ stop: 'm3' }, { join: 'm4' })
  const { requests, text } = restOf('sandbox:3.5:3', steps)

  expect(requests).toHaveLength(1)
  expect(text.match(/is refused/g)).toHaveLength(1)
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
