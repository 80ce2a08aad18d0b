// Law: after any step, once `eventually({ healthy: true })` has returned and no fault is active, the
// cluster stays healthy until the next step.
//
// A `healthy` that is never true would obey it, so each case also says whether the wait returns. That
// follows from the intended members in docs/reference/verdict.md, which lists the same exceptions.

import { expect, test } from 'vitest'
import { simulate } from '../../src/frontends/testing/testing.ts'
import type { EtcdVersion, ScenarioInput, Step } from '../../src/index.ts'
import { longTest, propertyRuns, sampleCases } from '../support/long-suite.ts'

/** A reason for which the law allows a healthy cluster to become unhealthy without a step. */
type Exception =
  | 'a removed member returns on 0.4'
  | 'a standby takes a free place on 0.4'
  | 'an election follows a heal'

type Outcome = 'lasts' | 'times out' | 'ends'
type Setup = Pick<ScenarioInput, 'cluster' | 'machines'>

interface Case {
  readonly name: string
  readonly version: EtcdVersion
  readonly setup: Setup
  /** A string is a time to wait. */
  readonly steps: readonly (Step | `${string}s`)[]
  readonly expected: Exclude<Outcome, 'ends'> | Exception
}

const peerUrl = (n: number) => `http://10.10.10.${n}:2380`
const urlFlags = (n: number) => [
  `--name=m${n}`,
  `--listen-peer-urls=${peerUrl(n)}`,
  `--initial-advertise-peer-urls=${peerUrl(n)}`,
  '--listen-client-urls=http://0.0.0.0:2379',
  `--advertise-client-urls=http://10.10.10.${n}:2379`,
]
const listFlag = (...all: number[]) => `--initial-cluster=${all.map((n) => `m${n}=${peerUrl(n)}`)}`
const aloneFlags = (n: number) => [...urlFlags(n), listFlag(n)]

const JOINS = [...urlFlags(4), listFlag(1, 2, 3, 4), '--initial-cluster-state=existing']
const ALONE = aloneFlags(4)
const PROXY = ['--proxy=on', '--listen-client-urls=http://0.0.0.0:2379', listFlag(1, 2, 3)]
const ON_OTHER_PORTS = [
  '--name=x',
  '--listen-client-urls=http://127.0.0.1:3379',
  '--advertise-client-urls=http://127.0.0.1:3379',
  '--listen-peer-urls=http://127.0.0.1:3380',
]

const ALONE_04 = `#cloud-config
coreos:
  etcd: { name: m4, addr: "10.10.10.4:4001", peer-addr: "10.10.10.4:7001" }
  units: [{ name: etcd.service, command: start }]
`
const JOINS_04 = ALONE_04.replace('name: m4,', 'name: m4, peers: "10.10.10.1:7001",')
const SLOW_04 = ALONE_04.replace(
  'command: start',
  'command: start, drop-ins: [{ name: a.conf, content: "[Service]\\nExecStartPre=/usr/bin/sleep 20" }]',
)
const NO_ETCD = '#cloud-config\nhostname: m4\n'

const STATIC: Setup = { cluster: { size: 3, spares: 1, bootstrap: 'static' } }
const DNS: Setup = { cluster: { size: 3, spares: 1, bootstrap: 'dns' } }
const TOKEN: Setup = { cluster: { size: 3, spares: 1, bootstrap: 'discovery' } }
const FULL_04: Setup = {
  cluster: { size: 3, spares: 1, bootstrap: 'discovery', flags: ['-cluster-active-size=3'] },
}
const withM4 = (settings: object): Setup => ({
  cluster: 3,
  machines: [{ name: 'm4', 'private-ipv4': '10.10.10.4', ...settings }],
})
const BARE = withM4({ bare: true })
const RUNS_NO_ETCD = withM4({ 'user-data': NO_ETCD })
const spareWith = (userData: string) => withM4({ 'boot-at': 'never', 'user-data': userData })
const LATE_USER_DATA = withM4({
  'boot-at': 'never',
  datasources: [{ provider: 'ec2', 'user-data': ALONE_04, available: '15s' }],
})

const BOOT: Step = { boot: 'm4' }
const ADD: Step = { etcdctl: `member add m4 --peer-urls=${peerUrl(4)}` }
const boot = (settings: object): Step => ({ boot: { machine: 'm4', ...settings } })
const reboot = (settings: object): Step => ({ reboot: { machine: 'm4', ...settings } })
const start = (flags: string[], machine = 'm4'): Step => ({ start: { machine, flags } })
const BOOT_AND_WIPE = [BOOT, '8s', { wipe: 'm4' }] as const
const REMOVE = [{ 'remove-member': 'm3' }, '3s'] as const
const REMOVE_AND_WIPE = [...REMOVE, { crash: { machine: 'm3', disk: 'wiped' } }] as const

type Answers = Partial<Record<EtcdVersion, Case['expected']>>

const onV3 = (expected: Case['expected']): Answers => ({ '3.5': expected, '3.6': expected })

const cases = (name: string, setup: Setup, steps: Case['steps'], answers: Answers): Case[] =>
  Object.entries(answers).map(([version, expected]) => ({
    name,
    version: version as EtcdVersion,
    setup,
    steps,
    expected,
  }))

/** etcd 0.4 joins with a used token, 3.5 falls back to a proxy, and 3.6 exits. */
const USED_TOKEN: Answers = { '0.4': 'lasts', '3.5': 'lasts', '3.6': 'times out' }

const FIRST_STARTS = [
  cases('a spare boots with a static list', STATIC, [BOOT], {
    '0.4': 'lasts',
    ...onV3('times out'),
  }),
  cases('a spare boots with a used token', TOKEN, [BOOT], USED_TOKEN),
  cases('a spare that is off reboots', TOKEN, [{ reboot: 'm4' }], USED_TOKEN),
  cases('a spare boots with DNS', DNS, [BOOT], onV3('times out')),
  cases(
    'a spare is added, and boots',
    STATIC,
    [ADD, boot({ etcd: { flags: JOINS } })],
    onV3('lasts'),
  ),
  cases('a spare joins', STATIC, [{ join: 'm4' }], { '0.4': 'lasts', ...onV3('lasts') }),
  cases('a spare boots alone', STATIC, [boot({ etcd: { flags: ALONE } })], onV3('times out')),
  cases('a spare boots alone', spareWith(ALONE_04), [BOOT], { '0.4': 'times out' }),
  cases('a spare boots as a proxy', STATIC, [boot({ etcd: { flags: PROXY } })], { '3.5': 'lasts' }),
  cases('a spare boots as a standby', FULL_04, [BOOT], { '0.4': 'lasts' }),
  cases('the user-data of a spare arrives late', LATE_USER_DATA, [BOOT], { '0.4': 'times out' }),
  cases('a machine reboots to run alone', RUNS_NO_ETCD, [reboot({ 'user-data': ALONE_04 })], {
    '0.4': 'times out',
  }),
  cases('a machine reboots to join', RUNS_NO_ETCD, [reboot({ 'user-data': JOINS_04 })], {
    '0.4': 'lasts',
  }),
  cases('etcd starts alone', BARE, [start(ALONE)], onV3('times out')),
  cases('etcd starts without member add', BARE, [start(JOINS)], onV3('times out')),
  cases('etcd starts after member add', BARE, [ADD, start(JOINS)], onV3('lasts')),
  cases('etcd starts as a proxy', BARE, [start(PROXY)], { '3.5': 'lasts' }),
]

const NO_STARTS = [
  cases('a spare boots without etcd', spareWith(ALONE_04), [boot({ 'user-data': NO_ETCD })], {
    '0.4': 'lasts',
  }),
  cases('a spare loses power during its boot', TOKEN, [BOOT, '100ms', { crash: 'm4' }], {
    '3.6': 'lasts',
  }),
  cases('a spare is stopped during its boot', TOKEN, [BOOT, '100ms', { stop: 'm4' }], {
    '3.6': 'lasts',
  }),
  cases(
    'a spare loses power after its provisioning',
    spareWith(SLOW_04),
    [BOOT, '5s', { crash: 'm4' }],
    { '0.4': 'lasts' },
  ),
  cases(
    'a spare with a used token loses power for a while during its boot',
    TOKEN,
    [BOOT, '100ms', { crash: 'm4', duration: '5s' }],
    { '3.6': 'times out' },
  ),
  cases(
    'a spare without etcd is stopped for a while',
    spareWith(NO_ETCD),
    [BOOT, '5s', { stop: 'm4', duration: '1m' }],
    { '0.4': 'lasts' },
  ),
  cases(
    'a boot with etcd finds the machine on',
    RUNS_NO_ETCD,
    [{ ...boot({ 'user-data': ALONE_04 }), 'allow-failure': true }],
    { '0.4': 'lasts' },
  ),
  cases(
    'a boot with etcd finds the machine on, which then reboots',
    RUNS_NO_ETCD,
    [{ ...boot({ 'user-data': ALONE_04 }), 'allow-failure': true }, { reboot: 'm4' }],
    { '0.4': 'lasts' },
  ),
  cases(
    'a boot without etcd finds the spare on',
    spareWith(ALONE_04),
    [BOOT, { ...boot({ 'user-data': NO_ETCD }), 'allow-failure': true }],
    { '0.4': 'times out' },
  ),
  cases(
    'a spare reboots without etcd before its provisioning',
    spareWith(ALONE_04),
    [BOOT, '100ms', reboot({ 'user-data': NO_ETCD })],
    { '0.4': 'lasts' },
  ),
]

const LATER_STARTS = [
  cases('a second etcd starts on a member', STATIC, [start(ON_OTHER_PORTS, 'm1')], {
    '3.6': 'times out',
  }),
  cases('a proxy reboots', TOKEN, [BOOT, '8s', { reboot: 'm4' }], { '3.5': 'lasts' }),
  cases('a wiped proxy reboots', TOKEN, [...BOOT_AND_WIPE, { reboot: 'm4' }], { '3.5': 'lasts' }),
  cases(
    'a wiped proxy reboots alone',
    TOKEN,
    [...BOOT_AND_WIPE, reboot({ etcd: { flags: ALONE } })],
    { '3.5': 'times out' },
  ),
  cases(
    'a wiped proxy reboots without member add',
    TOKEN,
    [...BOOT_AND_WIPE, reboot({ etcd: { flags: JOINS } })],
    { '3.5': 'times out' },
  ),
  cases(
    'a proxy loses its disk, and boots without member add',
    TOKEN,
    [BOOT, '8s', { crash: { machine: 'm4', disk: 'wiped' } }, boot({ etcd: { flags: JOINS } })],
    { '3.5': 'times out' },
  ),
  cases(
    'a wiped proxy is added, and reboots',
    TOKEN,
    [BOOT, '8s', ADD, { wipe: 'm4' }, reboot({ etcd: { flags: JOINS } })],
    { '3.5': 'lasts' },
  ),
  cases('a standby reboots', FULL_04, [BOOT, '8s', { reboot: 'm4' }], { '0.4': 'lasts' }),
  cases(
    'a wiped standby reboots alone',
    FULL_04,
    [...BOOT_AND_WIPE, reboot({ flags: ['-discovery='] })],
    { '0.4': 'times out' },
  ),
  cases(
    'a member is removed while a standby waits',
    FULL_04,
    [BOOT, '8s', { 'remove-member': 'm3' }],
    { '0.4': 'a standby takes a free place on 0.4' },
  ),
  cases('a removed machine is wiped, and boots', STATIC, [...REMOVE_AND_WIPE, { boot: 'm3' }], {
    '0.4': 'lasts',
    ...onV3('lasts'),
  }),
  cases(
    'a removed machine is wiped, and boots with its token',
    TOKEN,
    [...REMOVE_AND_WIPE, { boot: 'm3' }],
    { '3.6': 'lasts' },
  ),
  cases(
    'a removed machine is wiped, and boots alone',
    STATIC,
    [...REMOVE_AND_WIPE, { boot: { machine: 'm3', etcd: { flags: aloneFlags(3) } } }],
    onV3('times out'),
  ),
  cases('a removed machine reboots', STATIC, [...REMOVE, { reboot: 'm3' }], {
    '0.4': 'a removed member returns on 0.4',
    ...onV3('lasts'),
  }),
  cases(
    'a retired second cluster boots again',
    STATIC,
    [boot({ etcd: { flags: ALONE } }), '5s', { crash: 'm4' }, '1s', BOOT],
    { '3.6': 'times out' },
  ),
]

const HEALS = [
  cases('a follower was isolated', STATIC, [{ isolate: 'follower', duration: '300ms' }, '300ms'], {
    '0.4': 'an election follows a heal',
  }),
  cases(
    'the messages to a follower were delayed',
    STATIC,
    [{ delay: { from: 'leader', to: 'follower', by: '1500ms' }, duration: '500ms' }, '500ms'],
    { '3.4': 'an election follows a heal', '3.6': 'an election follows a heal' },
  ),
]

const CASES = [...FIRST_STARTS, ...NO_STARTS, ...LATER_STARTS, ...HEALS].flat()

/** Long enough for systemd to restart etcd twice. */
const WATCH = '25s'

async function observe({ version, setup, steps }: Case, seed: number) {
  let outcome: Outcome | undefined
  const input = { 'etcd-version': version, ...setup, 'allow-etcd-failure': true }
  await simulate(input, { seed }, async (world) => {
    await world.advance('6s')
    for (const step of steps)
      await (typeof step === 'string' ? world.advance(step) : world.apply(step))
    outcome = 'times out'
    await world.eventually({ healthy: true }, { within: '30s' })
    outcome = 'ends'
    world.always({ healthy: true })
    await world.advance(WATCH)
    outcome = 'lasts'
  }).catch((error: Error) => {
    if (outcome === undefined || !error.message.includes('healthy: true')) throw error
  })
  return outcome
}

const SEEDS = Array.from({ length: propertyRuns(10) }, (_, index) => index + 1)
const isException = ({ expected }: Case) => expected !== 'lasts' && expected !== 'times out'
const LAWFUL = CASES.filter((one) => !isException(one))
const SAMPLE = LAWFUL.filter(({ name }) => /during its boot|without etcd before/.test(name))

const withTitle = (one: Case) => [`on ${one.version}, ${one.name}: ${one.expected}`, one] as const

test.each(sampleCases(LAWFUL, SAMPLE).map(withTitle))('%s', async (_, one) => {
  for (const seed of SEEDS) expect(await observe(one, seed)).toBe(one.expected)
})

longTest.each(CASES.filter(isException).map(withTitle))('%s', async (_, one) => {
  const outcomes = []
  for (let seed = 1; seed <= 8; seed += 1) outcomes.push(await observe(one, seed))

  expect(outcomes).toContain('ends')
  expect(outcomes).not.toContain('times out')
})

test('each wait of the three-machine timeline ends when the new machine has joined', () => {
  const cluster = { size: 1, spares: 2, bootstrap: 'discovery' } as const
  return simulate({ 'etcd-version': '0.4', cluster }, { seed: 1 }, async (world) => {
    for (const machine of ['m2', 'm3']) {
      await world.apply({ boot: machine })
      await world.eventually({ healthy: true })
    }
    world.assert({ members: ['m1', 'm2', 'm3'] })
  })
})

test('a spare counts from its boot, so one with a used token is never healthy', async () => {
  const cluster = { size: 1, spares: 1, bootstrap: 'discovery' } as const
  const run = simulate({ cluster, strict: true }, { seed: 1 }, async (world) => {
    await world.apply({ boot: 'm2' })
    world.assert({ healthy: false })
    await world.eventually({ healthy: true }, { within: '5s' })
  })

  await expect(run).rejects.toThrow(/timed out/)
})

longTest('a standby that reboots does not make the cluster unhealthy', () =>
  simulate({ 'etcd-version': '0.4', ...FULL_04 }, { seed: 1 }, async (world) => {
    await world.apply(BOOT)
    await world.eventually({ healthy: true })
    world.always({ healthy: true })
    await world.apply({ reboot: 'm4' })
    await world.advance('5s')
  }),
)

longTest('a member that was removed before its first start does not count during its boot', () =>
  simulate({ ...STATIC, 'allow-etcd-failure': true }, { seed: 1 }, async (world) => {
    for (const step of [ADD, { 'remove-member': 'm4' }]) {
      await world.advance('6s')
      await world.apply(step)
    }
    await world.eventually({ healthy: true })
    await world.apply(BOOT)
    world.assert({ healthy: true })
  }),
)

// A pause keeps a shutdown from finishing.
longTest.each([
  [spareWith(SLOW_04), [BOOT, '5s', { pause: 'm4' }, { stop: 'm4' }], true],
  [RUNS_NO_ETCD, [{ pause: 'm4' }, reboot({ 'user-data': ALONE_04 })], false],
] as const)(
  'a machine that shuts down counts if it will boot with etcd (%#)',
  (setup, steps, healthy) =>
    simulate({ 'etcd-version': '0.4', ...setup }, { seed: 1 }, async (world) => {
      for (const step of steps)
        await (typeof step === 'string' ? world.advance(step) : world.apply(step))
      world.assert({ healthy })
    }),
)
