import { type ChildProcess, type ForkOptions, fork, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, test } from 'vitest'
import type { ProcessIo } from '../../../src/frontends/cli/terminal.ts'
import { PACKAGE_FOLDER } from '../../../src/harness/files/package.ts'
import { createBundledPackage } from '../../support/bundled-package.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { IDLE_MACHINE, normalizeOutput, runCli, writeTempFile } from './run-cli.ts'

const { dist } = await createBundledPackage()
const good = writeTempFile('pool-good.yaml', IDLE_MACHINE)
const bad = writeTempFile('pool-bad.yaml', `${IDLE_MACHINE}expect: [{ at: 1s, leader: m1 }]\n`)

const EVERY_STEP = [
  'fuzz',
  'new-cluster',
  '--every-step',
  '--kind',
  'crash',
  'pause',
  '--runs',
  '12',
]

interface WorkerSetup {
  readonly onFork?: (worker: ChildProcess, index: number) => void
  readonly forkOptions?: ForkOptions
  readonly io?: Partial<ProcessIo>
}

/** Runs the CLI in this process with real workers, and checks that none of them is left running. */
async function runWithWorkers(args: readonly string[], setup: WorkerSetup = {}) {
  const workers: ChildProcess[] = []
  const forkWorker = (): ChildProcess => {
    const worker = fork(join(dist, 'worker.js'), {
      execArgv: [],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      ...setup.forkOptions,
    })
    setup.onFork?.(worker, workers.length)
    workers.push(worker)
    return worker
  }
  const outcome = await runCli(args, { ...setup.io, forkWorker })
  expect(workers.filter(({ exitCode, signalCode }) => (exitCode ?? signalCode) === null)).toEqual(
    [],
  )
  return { ...outcome, workers: workers.length }
}

describe('--jobs 1 and --jobs 3 give the same report', () => {
  test.each([
    ['run', ['run', good, bad, '--seeds', '1..5'], '5 passed, 5 failed'],
    ['--bail', ['run', bad, '--seeds', '1..50', '--bail', '4'], 'stopped after 4 of 50 runs'],
    ['--max-time', ['run', good, bad, '--seeds', '1..30', '--max-time', '1h'], 'seeds 26..30'],
    [
      'fuzz',
      [
        'fuzz',
        '--seeds',
        '1..4',
        '--bug',
        'half-is-a-majority',
        '--reporter',
        'tap',
        '--shrink-time',
        '0s',
      ],
      '1..4',
    ],
    ['--every-step', [...EVERY_STEP, '--shard', '2/3'], 'faults 2..12/3'],
    ['--every-step with --runs', EVERY_STEP, '--runs leaves out '],
  ])('%s', async (_, args, text) => {
    const single = await runWithWorkers([...args, '--jobs', '1'])
    const parallel = await runWithWorkers([...args, '--jobs', '3'])

    // stderr is left out: progress lines appear there when a run takes long enough.
    expect([parallel.code, parallel.out]).toEqual([single.code, single.out])
    expect(parallel.out).toContain(text)
    // The same three workers do all the work.
    expect([single.workers, parallel.workers]).toEqual([0, 3])
  })
})

test('workers write traces, and a resumed job starts none', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-pool-'))
  const resume = join(folder, 'runs.ndjson')
  const traces = join(folder, 'traces')
  const args = ['run', good, '--seeds', '1..4', '--jobs', '2', '--resume', resume]
  const first = await runWithWorkers([...args, '--trace', traces])

  expect(readdirSync(traces)).toHaveLength(4)
  expect(readFileSync(resume, 'utf8').match(/"verdict"/g)).toHaveLength(4)
  expect(await runWithWorkers(args)).toMatchObject({ code: 0, out: first.out, workers: 0 })
})

test('invalid input that a worker finds is reported as it is without workers', async () => {
  const args = ['fuzz', good, '--kind', 'discovery']
  const { code, err } = await runWithWorkers([...args, '--jobs', '2'])

  expect([code, err]).toEqual([2, (await runCli(args)).err])
})

test('reports a worker that cannot be started', async () => {
  const { code, out } = await runWithWorkers(['run', good, '--jobs', '2'], {
    forkOptions: { execPath: '/nowhere/node' },
  })

  expect(code).toBe(1)
  expect(out).toContain('could not be started (spawn /nowhere/node ENOENT)')
})

test('an interrupted job stops its workers and reports no crash', async () => {
  let interrupt = (): void => undefined
  const { code, out } = await runWithWorkers(['run', good, '--seeds', '1..100000', '--jobs', '2'], {
    io: {
      interrupted: () =>
        new Promise((resolve) => {
          interrupt = resolve
        }),
    },
    onFork: (worker) => worker.once('message', () => interrupt()),
  })

  expect(code).toBe(1)
  expect(out).toMatch(/(\d+) of \1 as expected.*stopped after \d+ of 100000 runs/s)
})

test('workers start from the sources too', () => {
  const args = ['--import', 'tsx', 'src/frontends/cli/main.ts', 'run', good, '--jobs', '2']
  const { stdout } = spawnSync(process.execPath, args, { cwd: PACKAGE_FOLDER, encoding: 'utf8' })

  expect(stdout).toMatch(/^ok /)
})

test.each([
  ['passes', good, 0],
  ['fails', bad, 1],
])(
  'a run that %s keeps its exit code and its report if nobody reads its output',
  async (_, file, code) => {
    const report = join(mkdtempSync(join(tmpdir(), 'report-')), 'report.xml')
    const args = ['run', file, '--seeds', '1..4', '--jobs', '2', '--reporter', `junit=${report}`]
    const child = spawn(process.execPath, [join(dist, 'etcdsim.js'), ...args], {
      cwd: dirname(report),
    })
    child.stdout.destroy()
    child.stderr.destroy()

    expect(await once(child, 'exit')).toEqual([code, null])
    expect(readFileSync(report, 'utf8')).toMatch(/tests="4".*<\/testsuites>/s)
  },
)

// Windows has no signals.
describe.skipIf(IS_WINDOWS)('a killed worker', () => {
  const killFirst: WorkerSetup = {
    onFork: (worker, index) => index === 0 && worker.kill('SIGKILL'),
  }

  test('fails its own run and no other', async () => {
    const args = ['run', good, '--seeds', '1..6', '--jobs', '2']
    const { code, out } = await runWithWorkers(args, killFirst)

    expect(code).toBe(1)
    expect(out).toContain('No result for this run: the worker process was killed by SIGKILL.')
    expect(normalizeOutput(out)).toContain('Reproduce: etcdsim run pool-good.yaml --seed 1\n')
    expect(out).toContain('5 of 6 as expected')
  })

  test('fails its own fault and no other', async () => {
    const { code, out } = await runWithWorkers([...EVERY_STEP, '--jobs', '2'], killFirst)

    expect(code).toBe(1)
    expect(out).toMatch(/^failed with 1 of \d+ faults: 1$/m)
  })
})

test.skipIf(IS_WINDOWS)(
  'a busy worker does not outlive a parent that is killed',
  async () => {
    // This parent shares its stdout with the worker, so the pipe closes only when both have exited.
    // The worker's second run never yields to the event loop, and would outlast the test's timeout.
    const script = `
    import { fork } from 'node:child_process'
    import { loadScenario } from ${JSON.stringify(pathToFileURL(join(dist, 'node.js')))}
    const worker = fork(${JSON.stringify(join(dist, 'worker.js'))}, { execArgv: [] })
    const scenario = loadScenario('scenarios/new-cluster.yaml')
    const settings = { scenarios: [scenario, { ...scenario, endsAt: 1e15 }], bugs: [], extensions: {} }
    worker.send({ kind: 'start', settings, parentPid: process.pid })
    for (const scenario of [0, 1]) worker.send({ kind: 'task', task: { scenario, seed: '1' } })
    worker.on('message', () => process.kill(process.pid, 'SIGKILL'))`
    const parent = spawn(process.execPath, ['--input-type=module', '-e', script], {
      cwd: PACKAGE_FOLDER,
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    parent.stdout.resume()

    expect(await once(parent, 'close')).toEqual([null, 'SIGKILL'])
  },
  60_000,
)
