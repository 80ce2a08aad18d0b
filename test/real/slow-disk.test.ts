// `slow-disk` in `etcdsim confirm`, with real etcd and strace.

import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { type ScenarioInput, scenario } from '../../src/index.ts'
import { prepare } from '../../src/interop/confirm/confirm.ts'
import { replay } from '../../src/interop/confirm/replay.ts'
import { Sandbox } from '../../src/interop/confirm/sandbox.ts'
import { SlowDisk } from '../../src/interop/confirm/slow-disk.ts'
import type { SlowDiskFault } from '../../src/interop/confirm/slow-disk-plan.ts'
import { run } from './child.ts'
import { ETCD_34, ETCD_35, RELEASES, type Release } from './releases.ts'
import { startCli } from './served-world.ts'

type Steps = NonNullable<ScenarioInput['steps']>

const CLI = [process.execPath, 'scripts/start.js'] as const

function writeSlowWal({ version }: Release): string {
  const file = join(mkdtempSync(join(tmpdir(), 'etcdsim-slow-disk-')), 'slow-wal.yaml')
  // The first write is still in its fsync when the fault ends.
  const steps: Steps = [
    { at: '5s', 'slow-disk': { machine: 'm1', by: '5s', file: 'wal' }, duration: '2s' },
    { at: '6s', etcdctl: { run: 'put a 1', timeout: '3s' }, 'allow-failure': true },
    { at: '12s', etcdctl: 'put b 1' },
  ]
  writeFileSync(file, stringify({ 'etcd-version': version, cluster: 1, steps, duration: '13s' }))
  return file
}

/** Runs steps on one real member. Returns the log of its last process. */
async function runReal(release: Release, steps: Steps, duration: string) {
  const input = { 'etcd-version': release.version, cluster: 1, steps, duration }
  const prepared = prepare(scenario(input), [release])
  if ('reason' in prepared) throw new Error(prepared.reason)
  const { responses } = await replay(prepared.plan, prepared)
  return [...responses].findLast(([{ kind }]) => kind === 'process')?.[1].text ?? ''
}

/**
 * Defragments a real member under a fault of 5 s, which ends after 2 s, and then at once runs another
 * command. Returns the member's log, and the seconds from the start of the first command to each end.
 */
async function healDuringDefrag({ directory }: Release, file: SlowDiskFault['file'], next: string) {
  const programs = new Map(['etcd', 'etcdctl'].map((name) => [name, join(directory, name)]))
  const sandbox = await Sandbox.create({ hosts: [['10.0.0.1']], programs })
  try {
    await sandbox.writeFile(0, '/etc/hosts', '127.0.0.1 localhost\n')
    const etcd = sandbox.start(0, { program: 'etcd', args: ['--data-dir=data'] })
    await vi.waitFor(() => expect(etcd.output).toContain('ready to serve'), { timeout: 30_000 })
    await sleep(1000)
    const fault = { kind: 'slow-disk', machine: 'm1', byUs: 5e6, ...(file && { file }) } as const
    const disk = await SlowDisk.begin(sandbox, 0, fault)
    await disk.attach(etcd, 'data')
    const startedMs = performance.now()
    const send = async (command: string) => {
      const args = ['--command-timeout=30s', ...command.split(' ')]
      await sandbox.start(0, { program: 'etcdctl', args }).ended
      return (performance.now() - startedMs) / 1000
    }
    const first = send('defrag')
    await sleep(2000)
    await disk.heal()
    return { seconds: await Promise.all([first, send(next)]), log: etcd.output }
  } finally {
    await sandbox.close()
  }
}

/** etcd logs each fsync of its WAL that takes more than a second. */
const SLOW_WAL = /slow fdatasync|sync duration of/

test.concurrent.for(RELEASES)('a slow WAL is confirmed on etcd $release', async (release) => {
  const file = writeSlowWal(release)

  const { code, out, err } = await startCli('confirm', file, `--etcd=${release.directory}`).ended

  expect(out, err).toMatch(/same .* put a 1 .*timed out.*\n +same .* put b 1 .*: OK\n/)
  expect(code).toBe(0)
})

test.concurrent.for(RELEASES)(
  'an fsync outlasts the fault, and later ones are not delayed, on etcd $release',
  async (release) => {
    // The defragmentation commits the database, and only the compaction writes to the WAL.
    const { seconds, log } = await healDuringDefrag(release, undefined, 'compact 1')

    expect(seconds[0]).toBeGreaterThan(5)
    expect(seconds[0]).toBeLessThan(10)
    expect(log).not.toMatch(SLOW_WAL)
  },
)

test.concurrent.for(RELEASES)(
  'only a defragmentation that starts under the fault takes longer on etcd $release',
  async (release) => {
    const { seconds } = await healDuringDefrag(release, 'defrag', 'defrag')

    expect(seconds[0]).toBeGreaterThan(5)
    expect(seconds[1]).toBeLessThan(10)
  },
)

test.concurrent.for(RELEASES)(
  'the fault holds for an etcd $release that starts during it',
  async (release) => {
    const steps: Steps = [
      { at: '5s', crash: 'm1', duration: '1s' },
      { at: '5.5s', 'slow-disk': { machine: 'm1', by: '1.2s', file: 'wal' } },
    ]

    expect(await runReal(release, steps, '14s')).toMatch(SLOW_WAL)
  },
)

test('a power loss does not wait for a delayed fsync', async () => {
  const startedMs = performance.now()

  await runReal(
    ETCD_34,
    [
      { at: '4s', 'slow-disk': { machine: 'm1', by: '60s', file: 'wal' } },
      { at: '5s', etcdctl: { run: 'put a 1', timeout: '1s' }, 'allow-failure': true },
      { at: '7s', crash: 'm1' },
    ],
    '8s',
  )

  expect(performance.now() - startedMs).toBeLessThan(20_000)
})

test('slow-disk needs no privileges', async () => {
  const asUser = ['unshare', '--map-user=1000', '--map-group=1000'] as const

  const { out, err } = await run([...asUser, ...CLI, 'confirm', writeSlowWal(ETCD_34)])

  expect(out, err).toContain('slow-wal: confirmed on etcd')
})

test('without strace, confirm says that it needs it', async () => {
  const args = ['confirm', writeSlowWal(ETCD_34), `--etcd=${ETCD_34.directory}`]

  const { code, out } = await run(['env', 'PATH=/nonexistent', ...CLI, ...args])

  expect(out).toContain('slow-wal: cannot run: slow-disk needs strace.')
  expect(code).toBe(2)
})

/** Confirms a built-in scenario on etcd 3.5, and returns the output. */
async function confirmOn35(file: string): Promise<string> {
  const options = ['--etcd-version=3.5', `--etcd=${ETCD_35?.directory}`]
  const { out, err } = await startCli('confirm', file, ...options).ended
  return out + err
}

describe.runIf(ETCD_35)(
  `on etcd ${ETCD_35?.release}`,
  { concurrent: true, timeout: 400_000 },
  () => {
    test('both sides of a partition acknowledge a write under a leader with old voters', async () => {
      const out = await confirmOn35('scenarios/upstream/leader-commits-with-old-voters.yaml')

      expect(out).toMatch(
        /same .* put \/owner right on m2: OK\n +same .* put \/owner left on m1: OK\n/,
      )
      expect(out).toContain(': confirmed on')
    })

    test('defragmenting the leader ends a lease that is being renewed', async () => {
      const out = await confirmOn35('scenarios/applications/defragmented-leader.yaml')

      expect(out).toMatch(/same .* lease keep-alive \$first .*expired or revoked/)
      expect(out).toContain(': confirmed on')
    })
  },
)
