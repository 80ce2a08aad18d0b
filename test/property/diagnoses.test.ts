import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runScenario } from '../../src/index.ts'
import {
  bareWorld,
  bootstrapSteps,
  EXISTING,
  peerUrl,
  start,
  type TimedStep,
} from '../harness/run/explain/clusters.ts'
import { propertyRuns } from '../support/long-suite.ts'

type StepAction = TimedStep[1]

const write = { put: { key: '/a', value: '1', from: 'm1', api: 'v2' as const } }
const numbersTo = (size: number) => Array.from({ length: size }, (_, index) => index + 1)

/** A temporary fault on one of five members, with the steps that heal it. */
const temporaryFault = fc
  .record({
    machine: fc.integer({ min: 1, max: 5 }),
    kind: fc.constantFrom('kill', 'crash', 'partition', 'pause'),
    lasts: fc.integer({ min: 1, max: 12 }),
  })
  .map(({ machine, kind, lasts }): readonly TimedStep[] => {
    const name = `m${machine}`
    const others = numbersTo(5).filter((number) => number !== machine)
    const again: TimedStep = [lasts + 1, start(machine, numbersTo(5))]
    if (kind === 'kill') return [[0, { kill: name }], again]
    if (kind === 'crash') return [[0, { crash: name }], [lasts, { boot: name }], again]
    if (kind === 'pause')
      return [
        [0, { pause: name }],
        [lasts, { resume: name }],
      ]
    return [
      [0, { partition: [[name], others.map((number) => `m${number}`)] }],
      [lasts, { heal: true }],
    ]
  })

test('reports nothing after temporary faults on a single member have healed', () => {
  fc.assert(
    fc.property(fc.array(temporaryFault, { maxLength: 3 }), fc.nat({ max: 99 }), (faults, seed) => {
      const steps = faults.flatMap((fault, position) => [
        ...fault.map(([second, action]): TimedStep => [15 + position * 30 + second, action]),
        [43 + position * 30, write] as const,
      ])
      const world = bareWorld(5, [...bootstrapSteps(1, 2, 3, 4, 5), ...steps], { seed: `${seed}` })

      expect(runScenario(world).diagnoses).toEqual([])
    }),
    { numRuns: propertyRuns(8) },
  )
})

/**
 * The actions that cause each diagnosis on one machine of a five-member cluster. m6 is not a member
 * yet.
 */
const PROBLEMS: Readonly<Record<string, (victim: number) => readonly StepAction[]>> = {
  'lost-disk': (victim) => [
    { crash: { machine: `m${victim}`, disk: 'wiped' } },
    { boot: `m${victim}` },
    start(victim, numbersTo(5)),
  ],
  'removed-member': (victim) => [
    { etcdctl: { run: `member remove $m${victim}`, from: 'm1' } },
    write,
    start(victim, numbersTo(5), EXISTING),
  ],
  'bootstrapped-separately': () => [
    { etcdctl: { run: 'member add m6 --peer-urls=http://10.10.10.6:2380', from: 'm1' } },
    start(6, numbersTo(6)),
  ],
  'member-not-added': () => [start(6, numbersTo(6), EXISTING)],
  'peer-address-changed': (victim) => [
    { kill: `m${victim}` },
    start(victim, numbersTo(5), {
      ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2390',
      ETCD_INITIAL_ADVERTISE_PEER_URLS: peerUrl(victim, 2390),
    }),
  ],
}

test('reports exactly the two injected problems', () => {
  // Two problems must not interact: m6 is started only once, and the cluster accepts "member add"
  // only while all its members are connected.
  const pairs = fc
    .uniqueArray(fc.constantFrom(...Object.keys(PROBLEMS)), { minLength: 2, maxLength: 2 })
    .filter(
      ([first, second]) =>
        second !== 'bootstrapped-separately' &&
        !(first === 'bootstrapped-separately' && second === 'member-not-added'),
    )
  fc.assert(
    fc.property(pairs, fc.nat({ max: 99 }), (names, seed) => {
      const steps = names.flatMap((name, position) =>
        (PROBLEMS[name]?.(2 + position) ?? []).map(
          (action, index): TimedStep => [15 + position * 12 + 3 * index, action],
        ),
      )
      const world = bareWorld(6, [...bootstrapSteps(1, 2, 3, 4, 5), ...steps, [45, write]], {
        seed: `${seed}`,
      })
      const diagnoses = runScenario(world).explain()

      expect(diagnoses.map(({ name }) => name).sort()).toEqual([...names].sort())
    }),
    { numRuns: propertyRuns(12) },
  )
})
