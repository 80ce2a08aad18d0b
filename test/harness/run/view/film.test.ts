import { expect, test } from 'vitest'
import { Replay } from '../../../../src/harness/run/replay.ts'
import { playbackRun } from '../../../../src/harness/run/view/film.ts'
import { loadScenario, Simulation } from '../../../../src/node.ts'

const UNCHANGED = { changedAt: null, pauses: [], answers: [] }

function playbackOfStory(name: string) {
  const simulation = Simulation.start(loadScenario(`scenarios/${name}.yaml`))
  simulation.runUntil(simulation.scenario.endsAt)
  return playbackRun(simulation, UNCHANGED)
}

test('every step of a story has pictures, one after the other', () => {
  const { stops, pictures } = playbackOfStory('new-cluster')

  expect(stops.map(({ step }) => step)).toEqual([1, 2, 3, 4, 5, 6, 7])
  expect(stops[0]?.first).toBe(0)
  expect(stops.slice(1).map(({ first }) => first - 1)).toEqual(
    stops.slice(0, -1).map(({ last }) => last),
  )
  expect(stops.at(-1)?.last).toBe(pictures.length - 1)
})

test('the fourth step ends with the list answering m2', () => {
  const { stops, pictures } = playbackOfStory('new-cluster')
  const picture = pictures[stops[3]?.last ?? 0]

  expect(picture?.talk).toMatchObject({
    from: 'discovery',
    to: 'm2',
    question: ['GET list', 'list?'],
  })
  expect(picture?.focus).toBe('m2')
  expect(Object.values(picture?.list ?? {}).map(({ value }) => value)).toEqual([
    '',
    'http://10.10.10.1:7001',
    'http://10.10.10.2:7001',
  ])
})

/** How the engine calls what a film draws. */
const MARKS: ReadonlyMap<string, string> = new Map([
  ['follower', 'follower'],
  ['leader', 'leader'],
  ['candidate', 'asks'],
  ['pre-candidate', 'asks'],
])

test.each(['new-cluster', 'vote-lost-on-restart', 'reboot-leader'])(
  'machines are drawn as the engine knows them: %s',
  (name) => {
    const { pictures } = playbackOfStory(name)
    const replay = new Replay(loadScenario(`scenarios/${name}.yaml`))
    const drawn: string[] = []
    const known: string[] = []

    for (const [position, { t, actors }] of pictures.entries()) {
      // The engine can be asked between instants only.
      if (pictures[position + 1]?.t === t) continue
      replay.seek(t)
      for (const { machine, view } of replay.members()) {
        const mark = MARKS.get(view.role)
        const isPaused = replay.machines().some((one) => one.name === machine && one.paused)
        if (mark === undefined || isPaused || !(machine in actors)) continue
        drawn.push(`${t} ${machine} ${actors[machine]?.mark} ${actors[machine]?.term}`)
        known.push(`${t} ${machine} ${mark} ${view.term}`)
      }
    }

    expect(drawn.length).toBeGreaterThan(20)
    expect(drawn).toEqual(known)
  },
)

test('a broken rule names its machines and what led to it', () => {
  const [first] = playbackOfStory('vote-lost-on-restart').violations

  expect(first).toMatchObject({ short: 'two leaders in term 1', machines: ['m2', 'm3'] })
  expect(first?.causes.slice(-2).map(({ say }) => say)).toEqual([
    'm1 gives m3 its vote for term 1.',
    'm3 leads term 1.',
  ])
})

test('clients say what they hold: once two have the same lock', () => {
  const { pictures } = playbackOfStory('two-election-winners')

  const words = pictures.map(({ actors }) => `${actors.A?.word}, ${actors.B?.word}`)
  expect([...new Set(words.slice(words.indexOf('has the lock, wants the lock')))]).toEqual([
    'has the lock, wants the lock',
    'has the lock, has the lock',
    'client, has the lock',
    'wants the lock, has the lock',
  ])
})
