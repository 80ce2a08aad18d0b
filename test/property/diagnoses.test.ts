import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runScenario } from '../../src/index.ts'
import {
  type At,
  bareWorld,
  EXISTING,
  founded,
  peerUrl,
  start,
} from '../harness/run/fixes/clusters.ts'

type Done = At[1]

const write = { put: { key: '/a', value: '1', via: 'm1' } }
const numbersTo = (size: number) => Array.from({ length: size }, (_, place) => place + 1)

/** What an operator or the weather does to one of five members, and how it passes. */
const passing = fc
  .record({
    machine: fc.integer({ min: 1, max: 5 }),
    kind: fc.constantFrom('kill', 'crash', 'partition', 'pause'),
    lasts: fc.integer({ min: 1, max: 12 }),
  })
  .map(({ machine, kind, lasts }): readonly At[] => {
    const name = `m${machine}`
    const others = numbersTo(5).filter((number) => number !== machine)
    const again: At = [lasts + 1, start(machine, numbersTo(5))]
    if (kind === 'kill') return [[0, { kill: name }], again]
    if (kind === 'crash') return [[0, { crash: name }], [lasts, { boot: name }], again]
    if (kind === 'pause')
      return [
        [0, { pause: name }],
        [lasts, { resume: name }],
      ]
    return [
      [0, { partition: [[name], others.map((number) => `m${number}`)] }],
      [lasts, 'heal'],
    ]
  })

test('a cluster whose faults have passed has no diagnosis', () => {
  fc.assert(
    fc.property(fc.array(passing, { maxLength: 3 }), fc.nat({ max: 99 }), (faults, seed) => {
      const steps = faults.flatMap((fault, turn) => [
        ...fault.map(([second, done]): At => [15 + turn * 30 + second, done]),
        [43 + turn * 30, write] as const,
      ])
      const world = bareWorld(5, [...founded(1, 2, 3, 4, 5), ...steps], { seed: `${seed}` })

      expect(runScenario(world).diagnoses).toEqual([])
    }),
    { numRuns: 8 },
  )
})

/** Troubles of one machine in a cluster of five; the sixth is none of it yet. */
const TROUBLES: Readonly<Record<string, (victim: number) => readonly Done[]>> = {
  'lost-disk': (victim) => [
    { crash: { machine: `m${victim}`, disk: 'wiped' } },
    { boot: `m${victim}` },
    start(victim, numbersTo(5)),
  ],
  'removed-member': (victim) => [
    { member: { remove: `m${victim}`, via: 'm1' } },
    write,
    start(victim, numbersTo(5), EXISTING),
  ],
  'bootstrapped-separately': () => [{ member: { add: 'm6', via: 'm1' } }, start(6, numbersTo(6))],
  'not-added': () => [start(6, numbersTo(6), EXISTING)],
  'moved-address': (victim) => [
    { kill: `m${victim}` },
    start(victim, numbersTo(5), {
      ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2390',
      ETCD_INITIAL_ADVERTISE_PEER_URLS: peerUrl(victim, 2390),
    }),
  ],
}

test('two troubles at once are both told, nothing else is, and both cures work', () => {
  const pairs = fc.uniqueArray(fc.constantFrom(...Object.keys(TROUBLES)), {
    minLength: 2,
    maxLength: 2,
  })
  fc.assert(
    fc.property(pairs, fc.nat({ max: 99 }), (names, seed) => {
      const steps = names.flatMap((name, turn) =>
        (TROUBLES[name]?.(2 + turn) ?? []).map(
          (done, place): At => [15 + turn * 12 + 3 * place, done],
        ),
      )
      const world = bareWorld(6, [...founded(1, 2, 3, 4, 5), ...steps, [45, write]], {
        seed: `${seed}`,
      })
      const troubles = runScenario(world).verifyFixes()

      expect(troubles.map(({ name }) => name).sort()).toEqual([...names].sort())
      for (const { tried } of troubles) expect(tried).toMatch(/^tried: writes work again/)
    }),
    { numRuns: 5 },
  )
})
