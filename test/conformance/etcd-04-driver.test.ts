import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { peekNode } from '../../src/etcd/v2store/read.ts'
import { createStore } from '../../src/etcd/v2store/store.ts'
import { setKey } from '../../src/etcd/v2store/write.ts'
import { faultSteps } from './etcd-04/faults.ts'
import { etcd04 } from './etcd-04/kind.ts'
import { listingDraws } from './etcd-04/listing-order.ts'
import type { EnvironmentEntry, Recording } from './etcd-04/recording.ts'
import { replayRecording } from './etcd-04/replay.ts'
import { joinStepDownLines } from './etcd-04/step-down.ts'

/**
 * Returns the recorded sequential start of three machines, without its other operations or faults.
 */
function threeMachines(): Recording {
  const file = new URL('../fixtures/etcd-0.4/three-machine-timeline.json', import.meta.url)
  const recording = JSON.parse(readFileSync(file, 'utf8')) as Recording
  const operations = recording.operations.filter(
    ({ kind }) => kind === 'start' || kind === 'new-token',
  )
  return { ...recording, environment: [], operations: [...operations, endAt(20_000)] }
}

function endAt(t_ms: number) {
  return { t_ms, kind: 'end' } as const
}

/** Returns a copy of the recording in which a machine's election timer fires at the given times. */
function withElections(recording: Recording, machine: string, times: readonly number[]): Recording {
  const boots = recording.expectedRandom.boots.map((boot) =>
    boot.machine === machine
      ? { ...boot, electionTimeouts_ms: times.map((t_ms) => ({ t_ms })) }
      : boot,
  )
  return { ...recording, expectedRandom: { ...recording.expectedRandom, boots } }
}

const PARTITION: EnvironmentEntry = {
  t_ms: 10_015,
  kind: 'partition',
  sides: [['m1'], ['m2', 'm3']],
}
const HEAL: EnvironmentEntry = { t_ms: 14_035, kind: 'heal' }

describe('detects an altered recording', () => {
  const file = new URL('../fixtures/etcd-0.4/three-machine-timeline.json', import.meta.url)
  const text = readFileSync(file, 'utf8')

  test.each([
    ['a response status', '"status": 412', '"status": 201', /m2 discovery exchange 2 .*status 412/],
    ['a journal line', 'peer added', 'peer adopted', /journal: ".*peer added.*recorded ".*adopted/],
    ['an index', '\\"createdIndex\\":4', '\\"createdIndex\\":5', /m1 discovery exchange 1 .*body/],
    ['a term', '"X-Raft-Term": "0"', '"X-Raft-Term": "1"', /header X-Raft-Term: 0, recorded 1/],
  ])('%s', (_, from, to, difference) => {
    expect(text).toContain(from)

    expect(etcd04.play(text.replaceAll(from, to), 'changed')).toMatch(difference)
  })
})

describe('elections (R2)', () => {
  test('a machine campaigns at the recorded time, and the old leader steps down after the heal', () => {
    const recording = withElections(
      { ...threeMachines(), environment: [PARTITION, HEAL] },
      'm3',
      [10_310],
    )

    const { run } = replayRecording(recording)

    const states = ['m1', 'm2', 'm3'].flatMap((machine) =>
      (run.lines.get(machine) ?? [])
        .filter(({ at, text }) => at > 10_000_000 && text.includes('state changed'))
        .map(({ at, text }) => [machine, Math.round(at / 1000), /'(\w+)'\.$/.exec(text)?.[1]]),
    )
    expect(states).toEqual([
      ['m1', expect.any(Number), 'follower'],
      ['m3', 10_310, 'candidate'],
      ['m3', 10_311, 'leader'],
    ])
  })

  test('a partitioned follower campaigns at every recorded time, and no other machine campaigns', () => {
    const times = Array.from({ length: 12 }, (_, round) => 10_300 + round * 300)
    const isolation: EnvironmentEntry = { ...PARTITION, sides: [['m3'], ['m1', 'm2']] }
    const recording = withElections(
      { ...threeMachines(), environment: [isolation], operations: [...threeMachines().operations] },
      'm3',
      times,
    )

    const { run } = replayRecording({
      ...recording,
      operations: [...recording.operations.filter(({ kind }) => kind !== 'end'), endAt(13_800)],
    })

    const campaigns = run.campaigns.filter(({ at }) => at > 10_000_000)
    expect(campaigns).toEqual(times.map((t_ms) => ({ machine: 'm3', at: t_ms * 1000 })))
  })
})

describe('environment entries', () => {
  const path = (t_ms: number, state: 'open' | 'dropped', port?: number): EnvironmentEntry => ({
    t_ms,
    kind: 'path',
    from: '*',
    to: 'm1',
    state,
    ...(port === undefined ? {} : { port }),
  })

  test('reopening a path heals only that path', () => {
    const environment = [path(1, 'dropped', 7001), path(2, 'dropped', 4001), PARTITION]

    const steps = faultSteps({
      ...threeMachines(),
      environment: [...environment, path(11_000, 'open', 7001)],
    })

    const [first, ...others] = steps.map(({ action }) => action)
    expect(first).toEqual({
      kind: 'firewall',
      from: '*',
      to: 'm1',
      port: 7001,
      action: 'drop',
      id: '* m1 7001',
    })
    expect(others.slice(2)).toEqual([{ kind: 'heal', id: '* m1 7001' }])
  })

  test('a heal ends the partition but not blocked paths, and both take effect early (R3)', () => {
    const steps = faultSteps({
      ...threeMachines(),
      environment: [path(1, 'dropped'), PARTITION, HEAL],
    })

    expect(steps.slice(1)).toEqual([
      {
        at: 10_000_000,
        action: { kind: 'partition', groups: [['m1'], ['m2', 'm3']], id: 'partition' },
      },
      { at: 14_000_000, action: { kind: 'heal', id: 'partition' } },
    ])
  })

  test('a delayed response is counted from time 0, with the token and member name filled in', () => {
    const recording = threeMachines()
    const delayed: EnvironmentEntry = {
      t_ms: 5000,
      kind: 'delay-reply',
      from: 'm2',
      method: 'PUT',
      path: '/<token>/<name:m2>',
      nth: 2,
      delay_ms: 1500,
    }

    const [step] = faultSteps({ ...recording, environment: [delayed] })

    const token = recording.topology.discovery?.token
    expect(step).toEqual({
      at: 0,
      action: {
        kind: 'tamper-response',
        from: 'm2',
        method: 'PUT',
        path: `/${token}/c72c63ffce6680737ea2b670456aaacd`,
        nth: 2,
        effect: { kind: 'delayed', byUs: 1_500_000 },
      },
    })
  })

  test('two lose-reply entries for the same request drop both responses', () => {
    const lost = (nth: number): EnvironmentEntry => ({
      t_ms: 0,
      kind: 'lose-reply',
      from: 'm1',
      method: 'PUT',
      path: '/<token>/<name:m1>',
      nth,
    })

    const { run } = replayRecording({ ...threeMachines(), environment: [lost(1), lost(2)] })

    const lines = (run.lines.get('m1') ?? []).map(({ text }) => text)
    expect(lines.some((line) => line.includes('501: All the given peers'))).toBe(true)
  })

  test('treats a second discovery address as a separate host and ignores an unknown host name', () => {
    const other = (host: string, state: 'refusing' | 'unknown-host'): EnvironmentEntry => ({
      t_ms: 1,
      kind: 'discovery',
      host,
      state,
    })
    const environment = [
      other('10.10.10.222', 'refusing'),
      other('nowhere.invalid', 'unknown-host'),
    ]

    expect(faultSteps({ ...threeMachines(), environment }).map(({ action }) => action)).toEqual([
      { kind: 'host', host: '10.10.10.222', state: 'refusing' },
    ])
  })
})

describe('unsorted listings (R2)', () => {
  function directory(names: readonly string[]) {
    const store = createStore('0.4')
    for (const name of names) {
      setKey(store, `/d/${name}`, { nowUs: 1, value: '', expirationUs: null, isDirectory: false })
    }
    const node = peekNode(store, '/d')
    if (node?.kind !== 'directory') throw new Error('expected /d to be a directory')
    return node
  }

  test('finds the start slot of a rotation, counting the slots of hidden keys', () => {
    const token = directory(['a', '_state', 'b', 'c'])

    expect(listingDraws(token, ['a', 'b', 'c'])).toEqual([0])
    expect(listingDraws(token, ['b', 'c', 'a'])).toEqual([1])
    expect(listingDraws(token, ['c', 'a', 'b'])).toEqual([3])
  })

  test('finds no draw for an order that is not a rotation', () => {
    expect(listingDraws(directory(['a', 'b', 'c']), ['b', 'a', 'c'])).toBeUndefined()
  })

  test('finds draws for an arbitrary order of nine children', () => {
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i']

    expect(listingDraws(directory(names), [...names].reverse())).toEqual([8, 7, 6, 5, 4, 3, 2, 1])
  })
})

describe('a deposed leader (R18)', () => {
  const changed = (from: string, to: string) => ({
    boot: 1,
    text: `m1: leader changed from '${from}' to '${to}'.`,
  })

  test('may learn the new leader at once or after a rejected append', () => {
    expect(joinStepDownLines([changed('m1', ''), changed('', 'm2')])).toEqual([changed('m1', 'm2')])
  })

  test('is not confused with a follower that loses its leader', () => {
    const lines = [changed('m3', ''), changed('', 'm2')]
    expect(joinStepDownLines(lines)).toEqual(lines)
  })
})
