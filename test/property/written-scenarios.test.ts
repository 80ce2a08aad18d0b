import fc from 'fast-check'
import { expect, test } from 'vitest'
import { STEP_WORDS } from '../../src/harness/scenario/steps/registry.ts'
import { type Scenario, type ScenarioInput, SimError, scenario } from '../../src/index.ts'
import { meaningOf, readAgain } from '../harness/scenario/written.ts'

type StepInput = NonNullable<ScenarioInput['steps']>[number]
type Doing = Exclude<StepInput['do'], 'heal'>

const text = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 12 }),
  fc.constantFrom('', ' ', '007', '1e3', 'null', 'a: b', '- a', "'", '"', '#', '%41', 'true', '~'),
  fc.constantFrom('a\n', '\n  b\n\tc ', 'a\r\nb', '\u0085', '\u2028x', '\ufeff', '\ufffd', '{ a }'),
)
const machine = fc.constantFrom('m1', 'm2')
const machines = fc.oneof(machine, fc.subarray(['m1', 'm2']))
const ip = fc.constantFrom('10.0.0.7', '127.0.0.12')
const changed = fc.record(
  { machine, 'private-ipv4': ip, 'public-ipv4': ip, 'user-data': text },
  { requiredKeys: ['machine'] },
)
const host = fc.constantFrom('m1', 'm2', 'discovery', 'operator')
const anyHost = fc.constantFrom('*', 'm1', 'discovery')
const duration = fc.integer({ min: 0, max: 10 ** 12 }).map((us) => `${us}us`)
const signed = fc.tuple(fc.constantFrom('', '-'), duration).map((parts) => parts.join(''))
const rate = fc.integer({ min: 0, max: 999_999 }).map((part) => `0.${part % 10_000}%`)
const ends = { from: anyHost, to: anyHost }
const port = fc.integer({ min: 1, max: 65_535 })
const method = fc.constantFrom('GET', 'PUT', 'POST', 'DELETE')
const tamper = { from: host, method, path: text, nth: port }
const asked = { via: machine, to: machine, timeout: duration }
const key = text.map((name) => `/${name}`)

/** Every word of a step, with all that can be said with it. */
const WORDS: { readonly [K in keyof Required<Doing>]: fc.Arbitrary<unknown> } = {
  boot: fc.oneof(machines, changed),
  stop: machines,
  reboot: fc.oneof(machines, changed),
  wipe: machines,
  'copy-disk': machines,
  'restore-disk': fc.oneof(machines, fc.record({ machine, of: machine })),
  pause: machines,
  resume: machines,
  'slow-disk': fc.record({ machine, by: duration }),
  'full-disk': machines,
  'damage-disk': machines,
  crash: fc.oneof(
    machines,
    fc.record({ machine, disk: fc.constantFrom('kept', 'unsynced-lost', 'torn', 'wiped') }),
  ),
  kill: fc.oneof(
    machines,
    fc.record({ machine, program: text, signal: fc.constantFrom('SIGTERM', 'SIGINT') }),
  ),
  start: fc.record({ machine, env: fc.dictionary(text, text), args: fc.array(text) }),
  partition: fc.constantFrom([['m1'], ['m2', 'discovery']], [[], ['m1']]),
  cut: fc.record(ends),
  block: fc.record({ ...ends, port }, { requiredKeys: ['from', 'to'] }),
  firewall: fc.record(
    { ...ends, port, action: fc.constantFrom('open', 'silent', 'refused') },
    { requiredKeys: [] },
  ),
  heal: fc.constantFrom(true, null, 'named'),
  slow: fc.record({ ...ends, by: duration }),
  lose: fc.record({ ...ends, rate }),
  duplicate: fc.record({ ...ends, rate }),
  reorder: fc.record({ ...ends, rate, by: duration }),
  host: fc.record({ host, state: fc.constantFrom('up', 'silent', 'refusing', 'absent') }),
  skew: fc.record({ machine, by: signed, drift: fc.integer({ min: -9, max: 9 }) }),
  put: fc.record({ ...asked, key, value: text, 'prev-value': text, ttl: fc.integer() }),
  get: fc.record({ ...asked, key, quorum: fc.boolean() }),
  delete: fc.record({ ...asked, key, dir: fc.boolean() }),
  watch: fc.record({ ...asked, key }),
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
      via: machine,
      to: machine,
      timeout: duration,
      input: text.map((value) => value.replaceAll('$', '')),
    },
    { requiredKeys: ['run'] },
  ),
  relay: fc.record(
    {
      to: fc.constantFrom('127.0.0.11:4001', 'discovery.etcd.io:80'),
      path: text,
      via: host,
      method: fc.constantFrom('GET', 'TRACE', 'PURGE'),
      headers: fc.array(fc.tuple(text, text)),
      body: text,
    },
    { requiredKeys: ['to', 'path'] },
  ),
  send: fc.record({ to: text, body: text }, { requiredKeys: ['to'] }),
  'hang-up': text,
  find: fc.record({ role: fc.constantFrom('leader', 'follower'), as: text }),
  discovery: fc.constantFrom('up', 'silent', 'storage-down', 'new-token'),
  'lose-reply': fc.record(tamper),
  'delay-reply': fc.record({ ...tamper, by: duration }),
  bug: fc.constant('assume-dead-means-new'),
  member: fc.oneof(
    fc.record({ ...asked, add: machine, 'peer-urls': fc.array(text, { minLength: 1 }) }),
    fc.record({ ...asked, update: machine, 'peer-urls': fc.array(text, { minLength: 1 }) }),
    fc.record({ ...asked, remove: machine }),
    fc.record({ ...asked, promote: machine }),
  ),
}

const ending = fc.record({ lasts: duration, as: text }, { requiredKeys: [] })

const step = fc.constantFrom(...Object.entries(WORDS)).chain(([word, said]) => {
  const entry = STEP_WORDS[word as keyof Doing]
  const isFault = 'isFault' in entry && entry.isFault
  return fc
    .record({ at: duration, does: said, more: isFault ? ending : fc.constant({}) })
    .map(({ at, does, more }) => ({ at, do: { [word]: does }, ...more }))
})

/** So that there is a fault to be healed. */
const NAMED = { at: '0s', do: { cut: { from: 'm1', to: '*' } }, as: 'named' }
const COPIED = { at: '0s', do: { 'copy-disk': ['m1', 'm2'] } }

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

type Given = typeof input extends fc.Arbitrary<infer T> ? T : never

/** Undefined for what the language refuses. */
function build({ title, seed, steps, documents }: Given): Scenario | undefined {
  const machines = documents.map((given, position) => ({
    name: `m${position + 1}`,
    'private-ipv4': `127.0.0.${position + 11}`,
    ...(given === null ? {} : { 'user-data': given }),
  }))
  const url = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'
  const written = { edition: '3.4', discovery: { url }, ends: '36500d' }
  try {
    const whole = {
      ...written,
      title,
      seed,
      machines,
      steps: [NAMED, COPIED, ...(steps as StepInput[])],
    }
    return scenario(whole, { read: (one) => one })
  } catch (thrown) {
    if (thrown instanceof SimError) return undefined
    throw thrown
  }
}

test('any scenario is read as the same when it has been written', () => {
  let count = 0

  fc.assert(
    fc.property(input, (given) => {
      const built = build(given)
      if (built === undefined) return
      count += 1
      expect(meaningOf(readAgain(built))).toEqual(meaningOf(built))
    }),
    { numRuns: 400 },
  )

  expect(count).toBeGreaterThan(200)
})
