import { describe, expect, test } from 'vitest'
import { type BootstrapEvidence, mayBootstrap } from '../../../src/etcd/discovery/bug-hooks.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

/** Runs three machines that boot together under a rule, and records what the rule was given. */
function runWith(rule: typeof mayBootstrap, changes: Partial<ScenarioInput> = {}) {
  const inputs: BootstrapEvidence[] = []
  const recording = (evidence: BootstrapEvidence) => {
    inputs.push(evidence)
    return rule(evidence)
  }
  const bug = { name: 'rule', hooks: { discovery: { mayBootstrap: recording } } }
  const together = scenario({
    'etcd-version': '0.4',
    cluster: { size: 3, bootstrap: 'discovery', 'boot-at': '0s' },
    network: { 'boot-time': '1s..1s' },
    duration: '10s',
    ...changes,
  })
  const { verdict, trace } = runScenario(together, { bugs: [bug] })
  const bootstraps = [...trace.of(new Set(['cluster.created']))].filter(({ machine }) =>
    machine?.startsWith('m'),
  )
  return { verdict: verdict.kind, clusters: bootstraps.length, inputs }
}

describe('is _state needed?', () => {
  const ifAlone = ({ peersListed }: BootstrapEvidence) => peersListed === 0

  test('with it, machines that boot together form one cluster', () => {
    expect(runWith(mayBootstrap)).toMatchObject({ verdict: 'passed', clusters: 1 })
  })

  test('without it, each finds the others and none bootstraps', () => {
    const { inputs, ...result } = runWith(ifAlone)

    expect(result).toEqual({ verdict: 'failed', clusters: 0 })
    expect(inputs.filter(({ stateCreated }) => stateCreated)).toEqual([
      { stateCreated: true, peersListed: undefined, peersResponding: undefined },
      { stateCreated: true, peersListed: 2, peersResponding: undefined },
      { stateCreated: true, peersListed: 2, peersResponding: 0 },
    ])
  })

  test('without it, a machine that is ahead of the others still bootstraps', () => {
    const machines = ['m2', 'm3'].map((name) => ({ name, 'boot-at': '2s' }))

    expect(runWith(ifAlone, { machines })).toMatchObject({ verdict: 'passed', clusters: 1 })
  })
})

test('peersResponding counts a peer that responds but cannot accept the join', () => {
  const { inputs } = runWith(mayBootstrap, {
    machines: [
      { name: 'm2', 'boot-at': '1s' },
      { name: 'm3', 'boot-at': '4s' },
    ],
    steps: [{ at: '4s', crash: 'm1' }],
    duration: '25s',
  })

  expect(inputs).toContainEqual({ stateCreated: false, peersListed: 2, peersResponding: 1 })
})

test('a second cluster satisfies an assertion of a split-brain', () => {
  const split = scenario({
    'etcd-version': '0.4',
    cluster: { size: 2, bootstrap: 'discovery' },
    bugs: ['assume-dead-means-new'],
    steps: [{ at: '0s', partition: [['m1'], ['m2']] }],
    expect: [{ at: '40s', diagnosis: 'split-brain' }],
    duration: '40s',
  })
  const run = runScenario(split)

  expect(run.report().diagnoses).toMatchObject([{ name: 'split-brain', machines: ['m1', 'm2'] }])
  expect(run.failures.filter(({ kind }) => kind === 'expectation')).toEqual([])
})
