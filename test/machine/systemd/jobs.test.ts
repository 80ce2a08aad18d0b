import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { JournalLine } from '../../../src/sim/host/event.ts'
import { DEFAULT_NETWORK } from '../../../src/world/config.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { EventRecorder } from '../../etcd/v04/lab.ts'

// The expected lines are what systemd 252 logged for the same units and commands, without
// "Stopping" and "Stopped" lines, and without "Starting" for simple services.

const SLEEP = '[Service]\nExecStart=/usr/bin/sleep infinity'
const ONESHOT = '[Service]\nType=oneshot\nExecStart=/usr/bin'

/** Unit file contents by service name, without the suffix. */
type Units = Readonly<Record<string, string>>

/** Returns systemd's journal lines after coreos-cloudinit has issued the commands in order. */
function journalOf(
  units: Units,
  commands: readonly string[],
  durationSeconds = 5,
): readonly string[] {
  const written = Object.entries(units).map(([name, content]) => ({
    name: `${name}.service`,
    content,
  }))
  const called = commands.map((text) => {
    const [command, name] = text.split(' ')
    return { name: `${name}.service`, command }
  })
  // JSON is valid YAML.
  const userData = `#cloud-config\n${JSON.stringify({ coreos: { units: [...written, ...called] } })}`
  const notes = new EventRecorder()
  const machine = {
    name: 'm1',
    machineId: '0'.repeat(32),
    privateIpv4: '10.10.10.1',
    publicIpv4: null,
  }
  const world = SimulatedWorld.create(
    {
      etcdVersion: '0.4',
      seed: 's',
      startUs: 1_407_628_800_000_000,
      network: DEFAULT_NETWORK,
      discovery: null,
      machines: [{ ...machine, bootAt: 0, bare: false, userData, userDataFile: null }],
      steps: [],
      bugs: [],
    },
    notes,
  )
  world.runUntil(seconds(durationSeconds))
  const lines = notes.all('journal.line').map(({ event }) => event as JournalLine)
  const simple = Object.entries(units).filter(([, text]) => !/^Type=/m.test(text))
  return lines
    .filter(({ source, text }) => source === 'systemd' || /Failed to apply/.test(text))
    .map(({ text }) => text.replace(/^\d{4}\S+ \S+ /, ''))
    .filter((text) => !/oem-cloudinit|Cloudinit/.test(text))
    .filter((text) => !simple.some(([name]) => text === `Starting ${name}.service...`))
}

/** Builds a service that lists `units` under each of the dependency settings in `keys`. */
function needs(keys: string, units: string): string {
  const names = units.replace(/\w+/g, '$&.service')
  return `[Unit]\n${keys.replace(/\w+ ?/g, (key) => `${key.trim()}=${names}\n`)}${SLEEP}`
}

const FAILED = [
  'Starting prepare.service...',
  'prepare.service: Main process exited, code=exited, status=1/FAILURE',
  "prepare.service: Failed with result 'exit-code'.",
  'Failed to start prepare.service.',
]

test.each<[string, Units, readonly string[], readonly string[]]>([
  [
    'Requires= with After= fails the start job when the dependency fails',
    { prepare: `${ONESHOT}/false`, main: needs('Requires After', 'prepare') },
    ['start main'],
    [
      ...FAILED,
      'Dependency failed for main.service.',
      "main.service: Job main.service/start failed with result 'dependency'.",
    ],
  ],
  [
    'Requires= without After= starts the unit before the dependency fails',
    { prepare: `${ONESHOT}/false`, main: needs('Requires', 'prepare') },
    ['start main'],
    ['Started main.service.', ...FAILED],
  ],
  [
    'Wants= tolerates a failed or missing dependency',
    {
      prepare: `${ONESHOT}/false`,
      main: needs('Wants After', 'prepare').replace('\n', '\nWants=no.service\n'),
    },
    ['start main'],
    [...FAILED, 'Started main.service.'],
  ],
  [
    'a missing required unit rejects the job and aborts coreos-cloudinit',
    { main: needs('Requires', 'no'), other: SLEEP },
    ['start main', 'start other'],
    ['Failed to apply cloud-config: Unit no.service not found.'],
  ],
  [
    'a second ExecStart= rejects the job and aborts coreos-cloudinit',
    { main: `${SLEEP}\nExecStart=/usr/bin/true`, other: SLEEP },
    ['start main', 'start other'],
    [
      'main.service: Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.',
      'Failed to apply cloud-config: Unit main.service has a bad unit file setting.',
    ],
  ],
  [
    'Before= delays the start of the other unit',
    {
      early: `[Unit]\nBefore=late.service\n${ONESHOT}/sleep 1`,
      late: SLEEP,
      both: needs('Wants', 'early late'),
    },
    ['start both'],
    [
      'Started both.service.',
      'Starting early.service...',
      'Finished early.service.',
      'Started late.service.',
    ],
  ],
  [
    'Requires= propagates restart and stop jobs',
    { base: SLEEP, web: needs('Requires After', 'base') },
    ['start web', 'restart base', 'stop base', 'start web'],
    [...Array(3)].flatMap(() => ['Started base.service.', 'Started web.service.']),
  ],
  [
    'BindsTo= stops the unit when the process of its dependency exits',
    {
      base: '[Service]\nExecStart=/usr/bin/sleep 1',
      bound: needs('BindsTo After', 'base'),
      pause: `${ONESHOT}/sleep 2`,
    },
    ['start bound', 'start pause', 'start bound'],
    [
      'Started base.service.',
      'Started bound.service.',
      'Starting pause.service...',
      'Finished pause.service.',
      'Started base.service.',
      'Started bound.service.',
    ],
  ],
  [
    'Requires= keeps the unit running when the process of its dependency exits',
    {
      base: '[Service]\nExecStart=/usr/bin/sleep 1',
      web: needs('Requires After', 'base'),
      pause: `${ONESHOT}/sleep 2`,
    },
    ['start web', 'start pause', 'start web'],
    [
      'Started base.service.',
      'Started web.service.',
      'Starting pause.service...',
      'Finished pause.service.',
      'Started base.service.',
    ],
  ],
  [
    'Conflicts= stops the other unit and the units that require it',
    { base: SLEEP, web: needs('Requires After', 'base'), rival: needs('Conflicts', 'base') },
    ['start web', 'start rival', 'start web'],
    [
      'Started base.service.',
      'Started web.service.',
      'Started rival.service.',
      'Started base.service.',
      'Started web.service.',
    ],
  ],
  [
    'the commands of a oneshot service run in order, and a dash allows one to fail',
    {
      many: `${ONESHOT}/true\nExecStart=-/usr/bin/false\nExecStart=/usr/bin/true`,
      bad: `${ONESHOT}/false\nExecStart=/usr/bin/true`,
    },
    ['start many', 'start bad'],
    [
      'Starting many.service...',
      'Finished many.service.',
      ...FAILED.map((line) => line.replaceAll('prepare', 'bad')),
    ],
  ],
  [
    'ExecStartPre= runs first, and must succeed unless a dash allows it to fail',
    {
      good: `[Service]\nExecStartPre=-/usr/bin/false\nExecStartPre=/usr/bin/true\nExecStart=/usr/bin/sleep 9`,
      bad: `[Service]\nExecStartPre=/usr/bin/false\nExecStart=/usr/bin/sleep 9`,
    },
    ['start good', 'start bad'],
    [
      'Started good.service.',
      'bad.service: Control process exited, code=exited, status=1/FAILURE',
      "bad.service: Failed with result 'exit-code'.",
      'Failed to start bad.service.',
    ],
  ],
  [
    'a missing executable exits with 203/EXEC',
    { main: '[Service]\nExecStart=/opt/bin/nothing' },
    ['start main'],
    [
      'Started main.service.',
      'main.service: Main process exited, code=exited, status=203/EXEC',
      "main.service: Failed with result 'exit-code'.",
    ],
  ],
  [
    'an ordering cycle is broken by deleting one job',
    {
      a: `[Unit]\nAfter=b.service\n${SLEEP}`,
      b: `[Unit]\nAfter=c.service\n${SLEEP}`,
      c: `[Unit]\nAfter=a.service\n${SLEEP}`,
      abc: needs('Wants', 'a b c'),
    },
    ['start abc'],
    [
      'c.service: Found ordering cycle on a.service/start',
      'c.service: Found dependency on b.service/start',
      'c.service: Found dependency on c.service/start',
      'a.service: Job a.service/start deleted to break ordering cycle starting with c.service/start',
      'Started abc.service.',
      'Started c.service.',
      'Started b.service.',
    ],
  ],
])('%s', (_, units, commands, expected) => {
  expect(journalOf(units, commands)).toEqual(expected)
})

test('a failing unit hits the default start limit of five starts in ten seconds', () => {
  const lines = journalOf({ loop: '[Service]\nExecStart=/usr/bin/false\nRestart=always' }, [
    'start loop',
  ])

  expect(lines.filter((line) => line.startsWith('Started'))).toHaveLength(5)
  expect(lines.slice(-4)).toEqual([
    'loop.service: Scheduled restart job, restart counter is at 5.',
    'loop.service: Start request repeated too quickly.',
    "loop.service: Failed with result 'exit-code'.",
    'Failed to start loop.service.',
  ])
})

test.each([
  ['notify', []],
  ['oneshot', ['slow.service: Main process exited, code=killed, status=15/TERM']],
])('a service of type %s is terminated when its start times out', (type, lines) => {
  const service = `[Service]\nType=${type}\nTimeoutStartSec=1\nExecStart=/usr/bin/sleep 100`

  expect(journalOf({ slow: service }, ['start slow'])).toEqual([
    'Starting slow.service...',
    'slow.service: start operation timed out. Terminating.',
    ...lines,
    "slow.service: Failed with result 'timeout'.",
    'Failed to start slow.service.',
  ])
})

test('StartLimitBurst= and StartLimitIntervalSec= configure the start limit', () => {
  const limit = '[Unit]\nStartLimitIntervalSec=60\nStartLimitBurst=2\n'
  const service = '[Service]\nExecStart=/usr/bin/false\nRestart=on-failure\nRestartSec=7'

  const lines = journalOf({ loop: limit + service }, ['start loop'], 30)

  expect(lines.filter((line) => line.startsWith('Started'))).toHaveLength(2)
  expect(lines.at(-1)).toBe('Failed to start loop.service.')
})

test('a missing EnvironmentFile= fails every attempt, and a new start job waits for the restart', () => {
  const service =
    '[Service]\nEnvironmentFile=/run/no\nExecStart=/usr/bin/true\nRestart=always\nRestartSec=3'
  const attempt = [
    'main.service: Failed to load environment files: No such file or directory',
    "main.service: Failed to run 'start' task: No such file or directory",
    "main.service: Failed with result 'resources'.",
    'Failed to start main.service.',
  ]

  expect(
    journalOf({ main: service, other: needs('Wants After', 'main') }, [
      'start main',
      'start other',
    ]),
  ).toEqual([
    ...attempt,
    'main.service: Scheduled restart job, restart counter is at 1.',
    ...attempt,
    'Started other.service.',
  ])
})
