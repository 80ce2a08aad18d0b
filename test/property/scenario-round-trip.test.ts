import fc from 'fast-check'
import { expect, test } from 'vitest'
import { STEP_TYPES, type StepType } from '../../src/harness/scenario/steps/registry.ts'
import { type Scenario, type ScenarioInput, SimError, scenario } from '../../src/index.ts'
import { roundTrip, withoutSourceInfo } from '../harness/scenario/round-trip.ts'
import { propertyRuns } from '../support/long-suite.ts'

type StepInput = NonNullable<ScenarioInput['steps']>[number]
type StepAction = Pick<StepInput, StepType>

const text = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 12 }),
  fc.constantFrom('', ' ', '007', '1e3', 'null', 'a: b', '- a', "'", '"', '#', '%41', 'true', '~'),
  fc.constantFrom('a\n', '\n  b\n\tc ', 'a\r\nb', '\u0085', '\u2028x', '\ufeff', '\ufffd', '{ a }'),
)
const machine = fc.constantFrom('m1', 'm2')
const machines = fc.oneof(machine, fc.subarray(['m1', 'm2'], { minLength: 1 }))
const ip = fc.constantFrom('10.0.0.7', '127.0.0.12')
const machineOverrides = fc.record(
  { machine, 'private-ipv4': ip, 'public-ipv4': ip, 'user-data': text },
  { requiredKeys: ['machine'] },
)
const host = fc.constantFrom('m1', 'm2', 'discovery', 'operator')
const anyHost = fc.constantFrom('*', 'm1', 'discovery')
const duration = fc.integer({ min: 0, max: 10 ** 12 }).map((us) => `${us}us`)
const signedDuration = fc.tuple(fc.constantFrom('', '-'), duration).map((parts) => parts.join(''))
const rate = fc.integer({ min: 0, max: 999_999 }).map((part) => `0.${part % 10_000}%`)
const link = { from: anyHost, to: anyHost }
const port = fc.integer({ min: 1, max: 65_535 })
const method = fc.constantFrom('GET', 'PUT', 'POST', 'DELETE')
const requestMatcher = { from: host, method, path: text, nth: port }
const api = fc.constantFrom('v2', 'v3')
const requestOptions = { api, from: machine, to: machine, timeout: duration }
const key = text.map((name) => `/${name}`)

/** An arbitrary for the arguments of every step type. */
const STEP_ARGUMENTS: { readonly [K in keyof Required<StepAction>]: fc.Arbitrary<unknown> } = {
  boot: fc.oneof(machines, machineOverrides),
  stop: machines,
  reboot: fc.oneof(machines, machineOverrides),
  wipe: machines,
  'backup-disk': machines,
  'move-dir': fc.record({ machine, path: fc.constant('a'), 'new-path': fc.constant('b') }),
  'copy-dir': fc.record({ machine, path: fc.constant('a'), 'new-path': fc.constant('b') }),
  'restore-disk': fc.oneof(machines, fc.record({ machine, of: machine })),
  pause: fc.oneof(machines, fc.record({ machine, program: fc.constant('app') })),
  resume: machines,
  upgrade: fc.record({ machine, to: fc.constantFrom('3.5', '3.6') }),
  'slow-disk': fc.record({ machine, by: duration }),
  'full-disk': machines,
  'corrupt-disk': machines,
  crash: fc.oneof(
    machines,
    fc.record({ machine, disk: fc.constantFrom('kept', 'unsynced-lost', 'torn', 'wiped') }),
  ),
  kill: fc.oneof(
    machines,
    fc.record({ machine, program: text, signal: fc.constantFrom('SIGTERM', 'SIGINT') }),
  ),
  start: fc.oneof(
    machines,
    fc.record({ machine, env: fc.dictionary(text, text), flags: fc.array(text) }),
  ),
  partition: fc.constantFrom([['m1'], ['m2', 'discovery']], [[], ['m1']]),
  // No roles: a step with a role is serialized as two steps, the first of them a `select`.
  isolate: fc.constantFrom('m1', ['m1', 'm2']),
  'partition-oneway': fc.record(link),
  firewall: fc.record(
    { ...link, port, action: fc.constantFrom('accept', 'drop', 'reject') },
    { requiredKeys: [] },
  ),
  'stop-faults': fc.constant(true),
  heal: fc.constantFrom(true, 'named'),
  delay: fc.record({ ...link, by: duration }),
  'packet-loss': fc.record({ ...link, rate }),
  hold: fc.record({ ...link, replay: duration }),
  duplicate: fc.record({ ...link, rate }),
  reorder: fc.record({ ...link, rate, by: duration }),
  'reset-connections': host,
  'half-open': host,
  'idle-drop': host,
  dns: fc.record(
    { state: fc.constantFrom('silent', 'unknown-host', 'wrong-address'), from: host, name: text },
    { requiredKeys: ['state'] },
  ),
  expire: fc.oneof(fc.constantFrom('history', 'auth-tokens'), fc.record({ 'lease-of': text })),
  'app-call': fc.record({
    from: host,
    to: host,
    event: fc.constant('app.requested'),
    method,
    path: text,
    type: fc.constant('unary'),
  }),
  'drop-message': fc.record({ from: machine, to: machine, nth: fc.integer({ min: 1, max: 3 }) }),
  host: fc.record({ host, state: fc.constantFrom('up', 'silent', 'refusing', 'absent') }),
  'clock-skew': fc.record({ machine, by: signedDuration, drift: fc.integer({ min: -9, max: 9 }) }),
  put: fc.record({ ...requestOptions, key, value: text, 'prev-value': text, ttl: fc.integer() }),
  get: fc.record({ ...requestOptions, key, quorum: fc.boolean() }),
  delete: fc.record({ ...requestOptions, key, dir: fc.boolean() }),
  watch: fc.record({ ...requestOptions, key }),
  curl: fc.record(
    {
      url: fc.constant('http://127.0.0.11:4001/a?b=c%20d'),
      headers: fc.dictionary(text, text),
      body: text,
      method,
      'connect-timeout': duration,
    },
    { requiredKeys: ['url'] },
  ),
  etcdctl: fc.record(
    {
      run: text.map((value) => ['put', '--', 'key', value.replaceAll('$', '')]),
      from: machine,
      to: machine,
      timeout: duration,
      input: text.map((value) => value.replaceAll('$', '')),
    },
    { requiredKeys: ['run'] },
  ),
  etcdutl: fc.record({ run: fc.constant('snapshot restore a.db --name=m1'), from: machine }),
  'raw-request': fc.record(
    {
      to: fc.constantFrom('127.0.0.11:4001', 'discovery.etcd.io:80'),
      path: text,
      from: host,
      method: fc.constantFrom('GET', 'TRACE', 'PURGE'),
      headers: fc.array(fc.tuple(text, text)),
      body: text,
    },
    { requiredKeys: ['to', 'path'] },
  ),
  send: fc.record({ to: text, body: text }, { requiredKeys: ['to'] }),
  disconnect: text,
  select: fc.record({ role: fc.constantFrom('leader', 'follower'), as: text }),
  discovery: fc.constantFrom('up', 'silent', 'storage-down'),
  'drop-response': fc.record(requestMatcher, { requiredKeys: ['from'] }),
  'delay-response': fc.record({ ...requestMatcher, by: duration }),
  audit: fc.constantFrom(true, { to: ['m1'] }, { 'min-members': 2 }),
  workload: fc.record({ for: duration, clients: fc.integer({ min: 1, max: 5 }), pause: duration }),
  bug: fc.constant('assume-dead-means-new'),
  join: fc.oneof(machine, fc.record({ machine, learner: fc.boolean(), timeout: duration })),
  promote: fc.oneof(machine, fc.record({ machine, timeout: duration })),
  'remove-member': fc.oneof(machine, fc.record({ machine, timeout: duration })),
  'replace-member': machine,
}

const faultDuration = duration.filter((value) => value !== '0us')
const faultOptions = fc.record({ duration: faultDuration, as: text }, { requiredKeys: [] })

const step = fc.constantFrom(...Object.entries(STEP_ARGUMENTS)).chain(([stepType, args]) => {
  const entry = STEP_TYPES[stepType as keyof StepAction]
  const isFault = 'isFault' in entry && entry.isFault
  return fc
    .record({ at: duration, action: args, more: isFault ? faultOptions : fc.constant({}) })
    .map(({ at, action, more }) => ({ at, [stepType]: action, ...more }))
})

/** A named fault for `heal` steps to refer to. */
const NAMED_FAULT = { at: '0s', 'partition-oneway': { from: 'm1', to: '*' }, as: 'named' }
/** A bare machine may run any program, so it counts as a user of the discovery service. */
const DISCOVERY_USER = { name: 'm3', 'private-ipv4': '127.0.0.13', bare: true }
const BACKUP_STEP = { at: '0s', 'backup-disk': ['m1', 'm2'] }

const document = fc.option(
  fc.oneof(
    text,
    text.map((line) => `#cloud-config\n${line}\n`),
  ),
)

const input = fc.record({
  title: text,
  seed: text,
  steps: fc.array(step, { maxLength: 5 }),
  documents: fc.tuple(document, document),
})

type Input = typeof input extends fc.Arbitrary<infer T> ? T : never

/** Returns undefined if the input is not a valid scenario. */
function buildScenario({ title, seed, steps, documents }: Input): Scenario | undefined {
  const machines = documents.map((value, position) => ({
    name: `m${position + 1}`,
    'private-ipv4': `127.0.0.${position + 11}`,
    ...(value === null ? {} : { 'user-data': value }),
  }))
  const url = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'
  const defaults = { 'etcd-version': '3.4', discovery: { url }, duration: '36500d' }
  try {
    const definition = {
      ...defaults,
      title,
      seed,
      machines: [...machines, DISCOVERY_USER],
      steps: [NAMED_FAULT, BACKUP_STEP, ...(steps as StepInput[])],
    }
    return scenario(definition, { read: (path) => path })
  } catch (error) {
    if (error instanceof SimError) return undefined
    throw error
  }
}

test('any scenario is unchanged by serializing and parsing it', () => {
  let count = 0

  fc.assert(
    fc.property(input, (value) => {
      const built = buildScenario(value)
      if (built === undefined) return
      count += 1
      expect(withoutSourceInfo(roundTrip(built))).toEqual(withoutSourceInfo(built))
    }),
    { numRuns: propertyRuns(400) },
  )

  expect(count).toBeGreaterThan(propertyRuns(400) / 2)
})
