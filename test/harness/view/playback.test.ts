import { expect, test } from 'vitest'
import { readClusterHistory } from '../../../src/analysis/render/playback/cluster-events.ts'
import { builtinPath } from '../../../src/harness/files/package.ts'
import { Replay } from '../../../src/harness/run/replay.ts'
import { createRunPlayback } from '../../../src/harness/view/playback.ts'
import { Simulation } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

const UNCHANGED = { changedAt: null, pauses: [], frameStarts: [] }

function playScenario(name: string, { isObserved = false } = {}) {
  const simulation = Simulation.start(loadScenario(builtinPath(name)))
  if (isObserved) simulation.observeRaft()
  simulation.observeScenes()
  simulation.runUntil(simulation.scenario.endsAt)
  const { scenario, trace, raftHistory: raft } = simulation
  const violations = simulation.violations()
  const history = readClusterHistory(simulation.world)
  return createRunPlayback({ scenario, trace, violations, raft, history }, UNCHANGED)
}

test('assigns consecutive frames to the narration steps', () => {
  const { stops, frames } = playScenario('new-cluster')

  expect(new Set(stops.map(({ step }) => step))).toEqual(new Set([1, 2, 3, 4, 5, 6, 7, 8, 9]))
  expect(stops[0]?.first).toBe(0)
  // A question and the takeaway each have a frame of their own.
  expect(stops.slice(1).map(({ first, ask }) => first - (ask === '' ? 1 : 2))).toEqual(
    stops.slice(0, -1).map(({ last }) => last),
  )
  expect(stops.at(-1)?.last).toBeLessThan(frames.length - 1)
})

test('ends step 4 with the response of the discovery service to m2', () => {
  const { stops, frames } = playScenario('new-cluster')
  const frame = frames[stops.findLast(({ step }) => step === 4)?.last ?? 0]

  expect(frame?.message).toMatchObject({
    from: 'discovery',
    to: 'm2',
    request: ['GET peers', 'peers?'],
  })
  expect(frame?.focus).toBe('m2')
  expect(Object.values(frame?.registry ?? {}).map(({ value }) => value)).toEqual([
    '',
    'http://10.10.10.1:7001',
    'http://10.10.10.2:7001',
  ])
})

/** Maps Raft roles to participant states. */
const STATES: ReadonlyMap<string, string> = new Map([
  ['follower', 'follower'],
  ['leader', 'leader'],
  ['candidate', 'candidate'],
  ['pre-candidate', 'candidate'],
])

test.each(sampleCases(['new-cluster', 'vote-lost-on-restart', 'reboot-leader', 'reboot-all']))(
  'shows the same roles and terms as the simulation: %s',
  (name) => {
    const { frames } = playScenario(name, { isObserved: true })
    const replay = new Replay(loadScenario(builtinPath(name)))
    const drawn: string[] = []
    const simulated: string[] = []

    for (const [position, { t, actors }] of frames.entries()) {
      // The simulation can only be inspected after all events of an instant.
      if (frames[position + 1]?.t === t) continue
      replay.seek(t)
      for (const { machine, view } of replay.members()) {
        const state = STATES.get(view.role)
        const isPaused = replay.machines().some((one) => one.name === machine && one.paused)
        if (state === undefined || isPaused || !(machine in actors)) continue
        drawn.push(`${t} ${machine} ${actors[machine]?.state} ${actors[machine]?.term}`)
        simulated.push(`${t} ${machine} ${state} ${view.term}`)
      }
    }

    expect(drawn.length).toBeGreaterThan(20)
    expect(drawn).toEqual(simulated)
  },
)

longTest('lists the machines and events that led to a violation', () => {
  const [first] = playScenario('vote-lost-on-restart').violations

  expect(first).toMatchObject({ short: 'two leaders in term 1', machines: ['m2', 'm3'] })
  expect(first?.causes.slice(-2).map(({ text }) => text)).toEqual([
    'm1 votes for m3 in term 1.',
    'm3 becomes leader in term 1.',
  ])
})

test('shows lock status on clients, including two holders of the same lock', () => {
  const { frames } = playScenario('two-election-winners')

  const statuses = frames.map(({ actors }) => `${actors.A?.status}, ${actors.B?.status}`)
  expect([...new Set(statuses.slice(statuses.indexOf('holds lock, waits for lock')))]).toEqual([
    'holds lock, waits for lock',
    'holds lock, holds lock',
    'client, holds lock',
    'waits for lock, holds lock',
  ])
})
