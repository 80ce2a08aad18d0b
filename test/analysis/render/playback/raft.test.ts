import { describe, expect, test } from 'vitest'
import { memberAt } from '../../../../src/analysis/render/playback/raft-state.ts'
import { parseScenario } from '../../../../src/harness/scenario/parse.ts'
import { createRunPlayback } from '../../../../src/harness/view/playback.ts'
import { runScenario, type Scenario, Simulation, seconds } from '../../../../src/index.ts'
import { loadScenario } from '../../../../src/node.ts'
import { longTest } from '../../../support/long-suite.ts'

const parse = (text: string): Scenario =>
  parseScenario(`title: A test\nseed: "1"\n${text}`, { file: 'a.yaml', read: () => undefined })

/** Three members of etcd 3.6, or those of `new-cluster` for 0.4. Both have a leader at 12 s. */
const CLUSTERS = {
  '3.6': parse('etcd-version: "3.6"\ncluster: 3\nduration: 20s'),
  '0.4': loadScenario('scenarios/new-cluster.yaml'),
}

function observe(scenario: Scenario, intervene: (simulation: Simulation) => void = () => {}) {
  const simulation = Simulation.start(scenario)
  simulation.observeRaft()
  intervene(simulation)
  simulation.runToEnd()
  const { trace, raftHistory: history } = simulation
  const playback = createRunPlayback(
    { scenario, trace, violations: [], raft: history },
    { changedAt: null, pauses: [], frameStarts: [] },
  )
  if (history === undefined || playback.raft === null) throw new Error('Raft was not observed.')
  return { simulation, history, playback, raft: playback.raft }
}

describe.each(Object.entries(CLUSTERS))('etcd %s', (_, scenario) => {
  const { simulation, history, playback, raft } = observe(scenario)

  test('shows the state of the members in every frame, and does not change the run', () => {
    const plain = Simulation.start(scenario)
    const [shown, simulated]: [unknown[], unknown[]] = [[], []]
    for (const [position, frame] of playback.frames.entries()) {
      if (playback.frames[position + 1]?.t === frame.t) continue
      plain.runUntil(frame.t)
      for (const { machine, view } of plain.members()) {
        if (!/leader|follower|candidate/.test(view.role)) continue
        const { role, term, commitIndex, log = [] } = memberAt(raft, machine, frame) ?? {}
        // The view also has the entries that wait for an earlier write to the disk.
        const stored = log.find(({ last }) => last >= view.lastIndex)?.last ?? 0
        shown.push([frame.t, machine, role, term, commitIndex, stored])
        simulated.push([frame.t, machine, view.role, view.term, view.commitIndex, view.lastIndex])
      }
    }
    plain.runToEnd()

    expect(shown.length).toBeGreaterThan(100)
    expect(shown).toEqual(simulated)
    expect(simulation.fingerprint).toBe(plain.fingerprint)
    expect(plain.raftHistory).toBeUndefined()
  })

  longTest.each([null, 'accepted'])(
    'drops exactly the chosen heartbeat: response %s',
    (response) => {
      const chosen = history.messages.find(
        (message) => message.sentAt > seconds(12) && message.response === response,
      )
      const { from = '', to = '', nth = 0, arrivesAt = 0, name } = chosen ?? {}

      const { history: after, simulation: changed } = observe(scenario, (run) =>
        run.schedule(arrivesAt, { kind: 'drop-message', from, to, nth }),
      )

      expect(after.messages.filter(({ fate }) => fate === 'dropped')).toEqual([
        { ...chosen, fate: 'dropped' },
      ])
      const arrivals = after.messages.filter((message) => message.arrivesAt === arrivesAt)
      expect(arrivals.filter((message) => message.name === name)).toHaveLength(1)
      expect(changed.violations()).toEqual([])
    },
  )

  longTest('starts an election when the timer that it shows expires', () => {
    const leader = simulation.members().find(({ view }) => view.role === 'leader')?.machine ?? ''
    const crashed = observe(scenario, (run) =>
      run.schedule(seconds(12), { kind: 'crash', machine: leader, disk: 'kept' }),
    )

    const [campaign] = Object.values(crashed.history.members)
      .flatMap((states) => states.map((state, at) => ({ state, before: states[at - 1] })))
      .filter(({ state }) => state.t > seconds(12) && state.role.endsWith('candidate'))
      .sort((a, b) => a.state.t - b.state.t)

    expect(campaign?.before?.timer?.to).toBe(campaign?.state.t ?? -1)
    expect(crashed.playback.frames.some(({ source }) => source === 'timer')).toBe(true)
  })
})

longTest('withholds a dropped append from Raft, so that the follower gets the entry later', () => {
  const write = parse(`cluster: 3
steps: [{ at: 10s, etcdctl: put /a 1 }]
duration: 11s`)
  const append = observe(write).history.messages.find(({ entries }) =>
    entries.some(({ index, command }) => index > 0 && command === 'put /a 1'),
  )
  const { from = '', to = '', nth = 0, arrivesAt = 0 } = append ?? {}

  const { history } = observe(write, (run) =>
    run.schedule(arrivesAt, { kind: 'drop-message', from, to, nth }),
  )

  const stored = history.members[to]?.find(({ log }) => log.at(-1)?.command === 'put /a 1')
  expect(stored?.t).toBeGreaterThan(arrivesAt)
})

test('warns of a drop-message step that no message matches', () => {
  const run = runScenario(
    parse(`cluster: 3
steps: [{ at: 9s, crash: m1 }, { at: 10s, drop-message: { from: m1, to: m2 } }]
duration: 11s`),
  )

  expect(run.warnings[0]?.message).toContain('no message matched')
})

longTest('labels the addition of a learner, and its promotion', () => {
  const { members } = observe(loadScenario('scenarios/operations/learner-too-early.yaml')).raft
  const labels = members.m1?.flatMap(({ log }) => log.map(({ label }) => label))

  expect(labels).toEqual(expect.arrayContaining(['learner m4', 'promote m4']))
})

test("rests on the arrow of a caption's last clause in the cluster view", () => {
  const scenario = parse(`cluster: 3
steps:
  - { at: 10s, etcdctl: { run: get /first, from: operator, to: m1 }, as: first }
  - { at: 11s, etcdctl: { run: get /second, from: operator, to: m2 } }
narration:
  - step: 1
    text: m1 responds.
    when: { kind: action.applied, action.id: first }
    clauses: [{ text: m1 responds, when: { kind: etcdctl.exited, id: first } }]
duration: 12s`)

  const { frames, stops } = createRunPlayback(runScenario(scenario), {
    changedAt: null,
    pauses: [],
    frameStarts: [],
  })

  expect(frames[stops[0]?.last ?? 0]?.message?.from).toBe('m1')
  expect(frames.at(-1)?.message?.from).toBe('m2')
})
