// `etcdsim exec` with real processes: the examples, and the processes that a command leaves behind.

import { existsSync, mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { beforeAll, describe, expect, test } from 'vitest'
import { requireInput } from '../support/required-input.ts'
import { buildGoProgram, GO_INPUT } from './go.ts'
import { PYTHON_INPUT } from './needed-programs.ts'
import { startCli } from './served-world.ts'

const example = (path: string): string =>
  fileURLToPath(new URL(`../../docs/examples/${path}`, import.meta.url))

const newFolder = (): string => mkdtempSync(join(tmpdir(), 'exec-'))

/** Only a run that hangs reaches this limit, however slow the machine is. */
const TIMEOUT = ['--timeout', '4m']

async function expectBugAndFix(command: readonly string[], message: string): Promise<void> {
  // The default is 30 seeds. More make sure that a noisy machine does not miss the bug.
  const search = [
    '--seeds',
    '1..200',
    '--bail',
    '1',
    '--shrink-time',
    '0s',
    '--output',
    newFolder(),
  ]
  const buggy = await startCli('exec', ...search, ...TIMEOUT, '--', ...command).ended
  expect([buggy.code, buggy.out]).toEqual([1, expect.stringContaining(message)])

  const saved = /--replay (\S+)/.exec(buggy.err)?.[1] ?? ''
  const fixed = await startCli('exec', '--replay', saved, ...TIMEOUT, '--', ...command, 'fixed')
    .ended
  expect(fixed.out).toContain('0 of 10 replays failed')
}

describe.runIf(requireInput(GO_INPUT))('the Go example', { timeout: 600_000 }, () => {
  let program = ''
  beforeAll(async () => {
    program = await buildGoProgram(example('exec-go'))
  }, 600_000)

  test.each([
    ['counter', 'after 10 increments'],
    ['mirror', 'of 20 keys'],
    ['lock', 'after 8 appends'],
  ])('%s fails, and its correction survives the same faults', (name, message) =>
    expectBugAndFix([program, name], message),
  )
})

test.runIf(requireInput(PYTHON_INPUT))(
  'the Python example fails, and its correction survives the same faults',
  { timeout: 600_000 },
  () =>
    expectBugAndFix(['/usr/bin/python3', example('exec-python/counter.py')], 'after 10 increments'),
)

const FAILS_AFTER_FIRST_RUN = ['sh', '-c', 'etcdctl --command-timeout 1m get a; mkdir $0']

test('saves the failures of two commands in different folders', async () => {
  const options = ['--seeds', '1..1', '--shrink-time', '0s', '--output', newFolder()]
  const save = async () => {
    const command = [...FAILS_AFTER_FIRST_RUN, join(newFolder(), 'marker')]
    const { err } = await startCli('exec', ...options, '--', ...command).ended
    return /--replay (\S+)/.exec(err)?.[1]
  }

  const paths = await Promise.all([save(), save()])

  expect(paths.map((path = '') => existsSync(path))).toEqual([true, true])
  expect(paths[0]).not.toBe(paths[1])
}, 300_000)

test.each([
  ['the run without faults', 'touch $0/waiting; sleep 600'],
  [
    'the first seed',
    'etcdctl --command-timeout 1m get a; mkdir $0/once || { touch $0/waiting; sleep 600; }',
  ],
])('completes its report, and claims no pass, if it is interrupted in %s', async (_, script) => {
  const folder = newFolder()
  const report = join(folder, 'report.xml')
  const cli = startCli('exec', '--reporter', `junit=${report}`, '--', 'sh', '-c', script, folder)
  await expect.poll(() => existsSync(join(folder, 'waiting')), { timeout: 100_000 }).toBe(true)

  cli.kill('SIGTERM')
  const { code, out } = await cli.ended

  expect([code, out]).toEqual([1, expect.stringContaining('stopped after 0 of 30 runs')])
  expect(out).not.toMatch(/^ok/m)
  expect(readFileSync(report, 'utf8')).toContain('</testsuites>')
})

test('saves the failure that it has found if it is interrupted', async () => {
  const folder = newFolder()
  const script =
    'etcdctl --command-timeout 1m get a; mkdir $0/1 && exit 0; mkdir $0/2 && exit 1; touch $0/waiting; sleep 600'
  const cli = startCli(
    'exec',
    '--seeds',
    '1..9',
    '--jobs',
    '1',
    '--output',
    folder,
    '--',
    'sh',
    '-c',
    script,
    folder,
  )
  await expect.poll(() => existsSync(join(folder, 'waiting')), { timeout: 100_000 }).toBe(true)

  cli.kill('SIGINT')
  const { code, err } = await cli.ended

  expect([code, existsSync(/--replay (\S+)/.exec(err)?.[1] ?? '')]).toEqual([1, true])
})

test('says that a failure needs a lease to end early, and passes if that is excluded', async () => {
  const script = `id=$(etcdctl lease grant 600 | cut -d' ' -f2)
    etcdctl put /svc/a up --lease="$id" || exit 0
    sleep 1
    value=$(etcdctl get /svc/a --print-value-only) || exit 0
    [ "$value" = up ]`
  const options = [
    '--kind',
    'expire lease-of',
    'duplicate',
    '--runs',
    '10',
    '--output',
    newFolder(),
  ]
  const exec = (...args: string[]) =>
    startCli('exec', ...args, ...options, '--', 'sh', '-c', script).ended

  expect((await exec()).err).toMatch(/before its TTL.*--exclude 'expire lease-of'/s)
  expect(await exec('--exclude', 'expire lease-of')).toMatchObject({ code: 0 })
}, 300_000)

/** A zombie has ended, although its new parent may never collect it. */
function isRunning(pid: string): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
  } catch {
    return false
  }
}

test.each([
  { end: 'its exit', escapes: 'setsid', last: 'true' },
  {
    end: 'its exit, in a new session and environment',
    escapes: 'setsid env -i',
    last: 'true',
    args: ['--seeds', '1..1'],
  },
  {
    end: 'its exit, in a new group and environment',
    escapes: 'set -m; >&- 2>&- env -i',
    last: 'true',
    args: ['--seeds', '1..1'],
  },
  { end: 'SIGQUIT', escapes: 'setsid', last: 'sleep 600', signal: 'SIGQUIT' },
  { end: 'a timeout', escapes: 'setsid', last: 'sleep 600', args: ['--timeout', '10s'] },
  { end: 'SIGINT', escapes: 'setsid', last: 'sleep 600', signal: 'SIGINT' },
  { end: 'SIGKILL', escapes: '', last: 'sleep 600', signal: 'SIGKILL' },
] as const)('leaves no descendant of the command after $end', async (row) => {
  const file = join(newFolder(), 'pids')
  // The request returns only once etcdsim has finished starting the command.
  const script = `etcdctl --command-timeout 1m get a; trap '' INT TERM; (sleep 600 & echo $! > $0.new; ${row.escapes} sleep 600 & echo $! $$ >> $0.new); mv $0.new $0; ${row.last}`
  const cli = startCli('exec', ...('args' in row ? row.args : []), '--', 'bash', '-c', script, file)
  await expect.poll(() => existsSync(file), { timeout: 100_000 }).toBe(true)
  const pids = readFileSync(file, 'utf8').trim().split(/\s+/)

  if ('signal' in row) cli.kill(row.signal)
  await cli.ended

  expect(pids).toHaveLength(3)
  await expect.poll(() => pids.filter(isRunning), { timeout: 30_000 }).toEqual([])
})
