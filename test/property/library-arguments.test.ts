// Test runners do not check types, so the library must reject any wrong argument with a SimError
// that has a fix. Each call here is a valid one in which some values have been replaced.

import fc from 'fast-check'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { FuzzSearchOptions } from '../../src/frontends/testing/fuzz.ts'
import * as testing from '../../src/frontends/testing/testing.ts'
import { STEP_TYPES } from '../../src/harness/scenario/steps/registry.ts'
import * as main from '../../src/index.ts'
import * as node from '../../src/node.ts'
import { propertyRuns } from '../support/long-suite.ts'

const noop = () => undefined
const holds = () => true
const cyclic: Record<string, unknown> = {}
cyclic.self = cyclic

/** Numbers are small, because a valid call with a large one may take as long as it asks for. */
const anyValue = fc.oneof(
  fc.constantFrom<unknown>(
    undefined,
    null,
    true,
    false,
    0,
    1,
    -1,
    1.5,
    Number.NaN,
    1n,
    '',
    '1s',
    '0s',
    '30',
    'm1',
    'leader',
    '__proto__',
    'constructor',
    '\0',
    'file://x/y',
    [],
    {},
    [null],
    [undefined],
    [[]],
    [{}],
    ['m1'],
    noop,
    Symbol('a'),
    cyclic,
    Object.create(null),
    new Map(),
  ),
  fc.anything({
    maxDepth: 2,
    maxKeys: 2,
    withNullPrototype: true,
    values: [
      fc.string(),
      fc.boolean(),
      fc.integer({ min: -2, max: 3 }),
      fc.constantFrom(null, undefined),
    ],
  }),
)

/** A scenario or a report comes from the library, so only the whole of it is replaced. */
const isOpaque = (value: object): boolean => 'endsAt' in value || 'diagnoses' in value

function listParts(value: unknown): readonly [string, unknown][] {
  const isContainer = Array.isArray(value) || (value?.constructor === Object && !isOpaque(value))
  return isContainer ? Object.entries(value as object) : []
}

const withPart = (value: unknown, key: string, part: unknown): unknown =>
  Object.assign(Array.isArray(value) ? [...value] : { ...Object(value) }, { [key]: part })

/** Generates copies of a value in which one part, or the whole, is replaced. */
const mutate = (value: unknown): fc.Arbitrary<unknown> =>
  fc.oneof(
    anyValue,
    ...listParts(value).map(([key, part]) =>
      mutate(part).map((other) => withPart(value, key, other)),
    ),
  )

type Calls = Readonly<Record<string, readonly unknown[]>>

/** Generates the name of a function with its arguments, of which one is mutated. */
const callsOf = (calls: Calls) =>
  fc.oneof(
    ...Object.entries(calls).flatMap(([name, args]) =>
      args.map((arg, index) =>
        mutate(arg).map((other) => ({ name, args: args.with(index, other) })),
      ),
    ),
  )

/** Failures of the simulated cluster or of an assertion, which valid arguments can cause too. */
const OUTCOMES =
  /^(A step|The bug .* changed no decision|The (step|fault|test|body|search)|eventually|No (fault|request)|.*\n {2}Expected: |No cluster formed|The (condition|application|assertion)|".*" occurred in)/

function expectUsefulError(error: unknown): void {
  // An error of the body may be a refused argument.
  const own =
    error instanceof testing.RunFailedError ? (error.cause ?? new Error(error.message)) : error
  if (own instanceof testing.RpcError) return
  if (own instanceof main.SimError) expect(own.issues.map(({ hint }) => hint)).not.toContain('')
  else if (!(own instanceof Error && own.name === 'Error' && OUTCOMES.test(own.message)))
    throw error
}

async function call(target: object, { name, args }: { name: string; args: readonly unknown[] }) {
  try {
    const result = await Reflect.apply(Reflect.get(target, name), target, args)
    await Object(result).close?.()
  } catch (error) {
    expectUsefulError(error)
  }
}

const STEP = {
  at: '1m',
  when: { kind: 'raft.became-leader', machine: 'm1' },
  nth: 1,
  crash: { machine: 'm1', disk: 'kept' },
  duration: '1s',
  as: 'a',
}
const INPUT = {
  cluster: { size: 1, flags: [] },
  'etcd-version': '3.6',
  seed: '1',
  steps: [{ at: '5s', put: { key: '/a', value: '1' } }],
  expect: [{ at: '6s', leader: 'any' }],
  duration: '6s',
}
const SCENARIO = main.scenario({ cluster: 1, duration: '5s' })
const SIMULATION = main.Simulation.start(SCENARIO)
const EXTENSIONS = {
  seed: 1,
  bugs: ['assume-dead-means-new'],
  programs: [{ name: 'mine', timers: [], start: noop, handle: noop, clone: noop }],
  properties: [{ name: 'mine', kinds: ['raft.became-leader'], create: noop, onEvent: noop }],
}
const START_OPTIONS = { ...EXTENSIONS, packets: 'last', retainEvents: 1000, keepSteps: true }
const WORLD_OPTIONS = { ...EXTENSIONS, hosts: ['a'], echo: false, from: 'up', allowViolations: [] }
const FAULT_OPTIONS = {
  kinds: ['crash'],
  appHosts: [],
  max: 1,
  within: '1s',
  maxDuration: '1s',
  keepQuorum: false,
}
const FUZZ_OPTIONS = {
  etcdVersion: '3.6',
  seed: 1,
  runs: 1,
  generate: ['bootstrap'],
  faults: { max: 1 },
  properties: [],
  bugs: [],
  failOnKnownBugs: false,
  shrinkTime: '1s',
  onRun: noop,
}
const APP_OPTIONS = { env: { A: 'b' }, args: ['a'], restarts: true }
const advance = (world: testing.World) => world.advance('2s')

const FUNCTIONS: Calls = {
  scenario: [INPUT, { read: noop }],
  runScenario: [SCENARIO, { ...START_OPTIONS, maxEvents: 1000, listener: noop }],
  start: [SCENARIO, START_OPTIONS],
  createReport: [SIMULATION],
  formatReport: [main.createReport(SIMULATION), { isVerbose: true, showsMembers: true }],
  seconds: [1],
  loadScenario: ['scenarios/new-cluster.yaml', 'a name'],
  serve: [1, { speed: 'manual' }],
  simulate: [INPUT, { ...WORLD_OPTIONS, faults: [{ at: '1s', kill: 'm1' }] }, noop],
  check: [1, { ...WORLD_OPTIONS, runs: 1, everyStep: false, faults: FAULT_OPTIONS }, advance],
  fuzz: [FUZZ_OPTIONS],
  faults: [['m1'], FAULT_OPTIONS],
  passes: [noop],
  always: ['a', noop],
  eventually: ['a', noop],
  sometimes: ['a', noop],
}

const SIMULATION_METHODS: Calls = {
  apply: [[STEP]],
  result: ['a'],
  runUntil: ['6s', { maxEvents: 1000, by: '6s', isEventDriven: false }],
  runToEnd: [{ maxEvents: 1000 }],
  on: ['*', noop],
  once: ['*', noop],
  off: ['*', noop],
  fork: [{ seed: 2 }],
  machine: ['m1'],
  registry: ['token'],
}

const WORLD_METHODS: Calls = {
  apply: [STEP],
  advance: ['1s'],
  url: ['m1'],
  v3: ['m1', { timeout: '1s', token: 'a' }],
  runApp: [noop, { ...APP_OPTIONS, on: ['m1'], duration: '1s' }],
  start: ['m1', noop, { ...APP_OPTIONS, restartsOnExit: false, allow: ['no-etcd'] }],
  eventually: [holds, { within: '1s' }],
  always: [holds],
  assert: [holds],
}

const CLIENT_METHODS: Calls = {
  put: ['a', 'b', { lease: '1', prevKv: true }],
  get: ['a', { prefix: true, limit: 1 }],
  delete: ['a', { prefix: true }],
  txn: [{ compare: [{ key: 'a', is: '=', version: 1 }], success: [{ put: { key: 'a' } }] }],
  grant: [5],
  keepAlive: ['1'],
  revoke: ['1'],
  unlock: ['a'],
  resign: [{ key: 'a', lease: '1' }],
  watch: ['a', { startRevision: 1 }],
  call: ['etcdserverpb.KV/Compact', { revision: 1 }],
}

/** Any step type with any value. */
const anyStepCall = fc
  .tuple(fc.constantFrom(...Object.keys(STEP_TYPES)), anyValue)
  .map(([type, value]) => ({ name: 'apply', args: [{ [type]: value }] }))

const assertProperty = <T>(
  arbitrary: fc.Arbitrary<T>,
  runs: number,
  predicate: (value: T) => Promise<void>,
) => fc.assert(fc.asyncProperty(arbitrary, predicate), { numRuns: propertyRuns(runs) })

beforeAll(() => void vi.spyOn(console, 'error').mockImplementation(noop))

afterAll(() => {
  vi.restoreAllMocks()
})

test('the calls cover every exported function', () => {
  const exported = Object.keys({ ...main, ...node, ...testing }).filter((name) =>
    /^[a-z]/.test(name),
  )
  expect(Object.keys(FUNCTIONS)).toEqual(expect.arrayContaining(exported))
})

/** Calls `fuzz`, with one seed where valid options would run the default of 100. */
function fuzzFewSeeds(options: FuzzSearchOptions = {}) {
  const isObject = typeof options === 'object' && options !== null && !Array.isArray(options)
  const usesDefault = isObject && options.runs === undefined
  return testing.fuzz(usesDefault ? { ...options, runs: 1 } : options)
}

const LIBRARY = {
  ...main,
  ...node,
  ...testing,
  start: main.Simulation.start,
  fuzz: fuzzFewSeeds,
}

test('functions', () => assertProperty(callsOf(FUNCTIONS), 300, (one) => call(LIBRARY, one)))

test('methods of Simulation', () => {
  const started = main.Simulation.start(main.scenario({ cluster: 1, duration: '6s' }))
  started.runUntil('5s')
  return assertProperty(fc.oneof(callsOf(SIMULATION_METHODS), anyStepCall), 600, async (one) => {
    const run = started.fork()
    await call(run, one)
    run.runUntil(run.now + main.seconds(1))
  })
})

const inWorld = (body: (world: testing.World) => Promise<void>) =>
  testing.simulate(1, { seed: 1, echo: false, name: 'arguments' }, body).catch(expectUsefulError)

test('methods of World', () =>
  assertProperty(callsOf(WORLD_METHODS), 150, (one) => inWorld((world) => call(world, one))))

test('methods of the v3 client', () =>
  assertProperty(fc.array(callsOf(CLIENT_METHODS), { minLength: 20, maxLength: 20 }), 10, (calls) =>
    inWorld((world) =>
      world.runApp(
        async () => {
          for (const one of calls) await call(world.v3('m1'), one)
        },
        { duration: '5m' },
      ),
    ),
  ))

/** Lists the copies of a value in which one boolean has become a string. */
function replaceEachBoolean(value: unknown): readonly unknown[] {
  if (typeof value === 'boolean') return ['yes']
  return listParts(value).flatMap(([key, part]) =>
    replaceEachBoolean(part).map((other) => withPart(value, key, other)),
  )
}

async function expectBooleansChecked(target: object, calls: Calls): Promise<void> {
  for (const [name, valid] of Object.entries(calls)) {
    for (const args of replaceEachBoolean(valid)) {
      const invoke = async () => Reflect.apply(Reflect.get(target, name), target, Object(args))
      await expect(invoke, name).rejects.toMatchObject({
        issues: [{ hint: expect.stringContaining('true or false') }],
      })
    }
  }
}

// The properties above allow a call to succeed, because a replaced value may be valid.
test('rejects a string in place of each boolean', async () => {
  await expectBooleansChecked(LIBRARY, FUNCTIONS)
  await expectBooleansChecked(SIMULATION.fork(), SIMULATION_METHODS)
  await testing.simulate(1, { seed: 1, echo: false, name: 'arguments' }, async (world) => {
    await expectBooleansChecked(world, WORLD_METHODS)
    await world.runApp(async () => {
      const client = world.v3('m1')
      await expectBooleansChecked(client, CLIENT_METHODS)
      await client.get('a')
    })
  })
})
