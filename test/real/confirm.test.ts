// `etcdsim confirm` with real etcd. differential/ uses its backend to check the simulator.

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { Sandbox } from '../../src/interop/confirm/sandbox.ts'
import { run } from './child.ts'
import { ETCD_34, ETCD_35, RELEASES } from './releases.ts'
import { startCli } from './served-world.ts'

vi.setConfig({ testTimeout: 400_000 })

const createFolder = (): string => mkdtempSync(join(tmpdir(), 'etcdsim-confirm-'))

function writeScenario(fields: object): string {
  const file = join(createFolder(), 'own.yaml')
  writeFileSync(file, stringify({ 'etcd-version': '3.4', ...fields }))
  return file
}

/** Returns the IDs of the processes on this host whose command line contains a text. */
const findProcesses = (text: string): readonly string[] =>
  readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(text)
    } catch {
      return false
    }
  })

describe.concurrent(`with etcd ${ETCD_34.release}`, () => {
  test('a scenario with an injected bug differs, and its logs can be kept', async () => {
    const logs = createFolder()
    const file = 'scenarios/bugs/local-leader-read.yaml'

    const { code, out, err } = await startCli('confirm', file, '--logs', logs).ended

    expect(out).toContain(
      `differs on etcd ${ETCD_34.release} (simulated: 3.4.23), in each of 2 real runs.`,
    )
    expect(out).toMatch(/DIFFERS .*quorum=true.*\n +simulated: HTTP 404.*\n +real: +HTTP 500/)
    expect(err).toContain('run 2 on etcd')
    expect(code).toBe(1)
    expect(readFileSync(join(logs, 'local-leader-read-2-m1.log'), 'utf8')).toContain(
      'became leader',
    )
  })

  test.runIf(ETCD_35)(`a join and an upgrade to ${ETCD_35?.release} are confirmed`, async () => {
    const file = writeScenario({
      cluster: 1,
      machines: [{ name: 'm2', 'private-ipv4': '10.10.10.2', 'boot-at': 'never' }],
      steps: [
        { at: '4s', put: { key: 'a', value: '1', ttl: 300 } },
        { at: '5s', join: 'm2' },
        { at: '16s', upgrade: { machine: 'm2', to: '3.5' } },
        { at: '26s', curl: { url: 'http://10.10.10.2:2379/version' } },
      ],
      duration: '27s',
    })
    const directories = [ETCD_34, ETCD_35].map((one) => `--etcd=${one?.directory}`)

    const { code, out, err } = await startCli('confirm', file, ...directories).ended

    expect(out, err).toContain('{"etcdserver":"3.5","etcdcluster":"3.4.0"}')
    expect(out).toContain(`and ${ETCD_35?.release} (simulated: 3.5.30): `)
    expect(code).toBe(0)
  })

  test.runIf(ETCD_35)(
    'is inconclusive if `$machine` cannot be looked up without a quorum',
    async () => {
      const file = writeScenario({
        'etcd-version': '3.5',
        cluster: { size: 2, spares: 1 },
        steps: [
          { at: '8s', kill: { machine: 'm2', signal: 'SIGKILL' } },
          { at: '11s', etcdctl: { run: 'member remove $m3', to: 'm1' }, 'allow-failure': true },
        ],
        duration: '17.5s',
      })

      const { out } = await startCli('confirm', file, `--etcd=${ETCD_35?.directory}`).ended

      expect(out).toMatch(/inconclusive.*`member list` failed, so \$m3 has no ID/s)
    },
  )

  test('--exact-timeouts gives a request no more time than the scenario does', async () => {
    // The injected bug answers a read that real etcd cannot answer.
    const file = writeScenario({
      bugs: ['local-leader-read'],
      cluster: { size: 2, flags: ['--enable-v2'] },
      steps: [
        { at: '5s', put: { key: '/a', value: 'v', api: 'v2' } },
        { at: '6s', pause: 'follower' },
        { at: '6.1s', get: { key: '/a', api: 'v2', quorum: true, to: 'leader', timeout: '1s' } },
      ],
      duration: '8s',
    })
    const confirm = async (...options: string[]) =>
      (await startCli('confirm', file, '--repeat=1', ...options).ended).out

    expect(await confirm()).toContain('duration of 6.1s GET')
    expect(await confirm('--exact-timeouts')).not.toContain('duration of 6.1s GET')
  })

  test('a stream that lasts until its timeout gets no more time on real etcd', async () => {
    const body = JSON.stringify({ create_request: { key: btoa('/a') } })
    const curl = { url: 'http://10.10.10.1:2379/v3/watch', method: 'POST', body, timeout: '2s' }
    const steps = [{ at: '5s', curl, 'allow-failure': true }]
    const file = writeScenario({ cluster: 1, steps, duration: '15s' })

    expect((await startCli('confirm', file, '--repeat=1').ended).out).toContain(': confirmed')
  })

  test('a member ID is resolved for a step that runs on a learner', async () => {
    const steps = [
      { at: '6s', join: { machine: 'm2', learner: true } },
      { at: '16s', etcdctl: { run: 'member promote $m2', to: 'm2' }, 'allow-failure': true },
    ]
    const file = writeScenario({ cluster: { size: 1, spares: 1 }, steps, duration: '24s' })

    expect((await startCli('confirm', file, '--repeat=1').ended).out).toContain(': confirmed')
  })

  test('a hostile scenario reads and writes nothing on the host', async () => {
    const outside = createFolder()
    const secret = join(outside, 'secret')
    mkdirSync(secret)
    writeFileSync(join(secret, 'etcd.yaml'), 'name: [')
    const start = (machine: string, flags: readonly string[], env = {}) => ({
      at: '0s',
      start: { machine, flags, env },
    })
    const logs = createFolder()
    const file = writeScenario({
      machines: [1, 2].map((n) => ({ name: `m${n}`, 'private-ipv4': `10.0.0.${n}`, bare: true })),
      steps: [
        start(
          'm1',
          [
            `--data-dir=../../..${outside}/data`,
            '--listen-client-urls=http://0.0.0.0:2379',
            '--advertise-client-urls=http://10.0.0.1:2379',
            '--logger=zap',
            `--log-outputs=stderr,${outside}.log`,
          ],
          {
            LD_DEBUG: 'libs',
            LD_DEBUG_OUTPUT: join(outside, 'loader'),
            PATH: outside,
          },
        ),
        start('m2', [`--config-file=${secret}/etcd.yaml`]),
        {
          at: '3s',
          etcdctl: {
            run: `snapshot save ${outside}/../../..${outside}/db`,
            from: 'm1',
          },
          'allow-failure': true,
        },
        { at: '4s', 'copy-dir': { machine: 'm1', path: secret, 'new-path': `${outside}/copy` } },
        {
          at: '4s',
          'move-dir': { machine: 'm1', path: `/../../../../..${secret}`, 'new-path': '/x' },
        },
        {
          at: '5s',
          'copy-dir': { machine: 'm1', path: outside, 'new-path': `/../../../../..${secret}` },
        },
        { at: '5s', wipe: 'm2' },
      ],
      duration: '6s',
    })

    const { out, err } = await startCli('confirm', file, '--repeat=1', '--logs', logs).ended

    expect(out, err).toContain('Snapshot saved')
    expect(readdirSync(outside, { recursive: true })).toEqual(['secret', 'secret/etcd.yaml'])
    expect(() => readFileSync(`${outside}.log`)).toThrow('ENOENT')
    expect(readFileSync(join(logs, 'own-1-m2.log'), 'utf8')).toContain('no such file or directory')
  })

  test('a program in the sandbox has no other program, file or network of the host', async () => {
    const sandbox = await Sandbox.create({ hosts: [['10.0.0.1']], programs: new Map() })
    const exitOf = async (program: string, ...args: readonly string[]) => {
      const started = sandbox.start(0, { program, args })
      await started.ended
      return started.exit
    }
    try {
      await sandbox.writeFile(0, '/own', 'text')

      expect(await exitOf('curl', 'file:///own')).toBe(0)
      expect(await exitOf('curl', 'file:///../../etc/passwd')).toBe(37)
      expect(await exitOf('curl', 'file:///proc/1/root/etc/passwd')).toBe(37)
      expect(await exitOf('curl', 'file:///own', '--output', '/bin/curl')).toBe(23)
      expect(await exitOf('curl', 'http://192.0.2.7')).toBe(7)
      // A process with capabilities could read a file that has no read permission.
      expect(await exitOf('curl', '-T/own', '--create-file-mode', '0200', 'file:///locked')).toBe(0)
      expect(await exitOf('curl', 'file:///locked')).toBe(37)
      expect(await exitOf('sh', '-c', 'true')).toBe(127)
    } finally {
      await sandbox.close()
    }
  })

  test.for(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)(
    'nothing is left after %s',
    async (signal) => {
      const marker = `--initial-cluster-token=${signal}-${process.pid}`
      const file = writeScenario({
        cluster: { size: 2, flags: [marker] },
        steps: [{ at: '4s', pause: 'm2' }],
        duration: '5m',
      })
      const isStopped = (pid: string) =>
        readFileSync(`/proc/${pid}/stat`, 'utf8').includes('(etcd) T')
      const cli = startCli('confirm', file)
      while (!findProcesses(marker).some(isStopped)) await sleep(300)

      await cli.stop(signal)

      await vi.waitFor(() => expect(findProcesses(marker)).toEqual([]), { timeout: 30_000 })
    },
  )

  test('it needs no privileges', async () => {
    const file = writeScenario({
      cluster: 1,
      steps: [{ at: '4s', etcdctl: 'put a 1' }],
      duration: '5s',
    })
    // A user without capabilities who can still read the checkout.
    const asUser = ['unshare', '--map-user=1000', '--map-group=1000'] as const

    const { code, out, err } = await run([
      ...asUser,
      process.execPath,
      'scripts/start.js',
      'confirm',
      file,
    ])

    expect(out, err).toContain('own: confirmed on etcd')
    expect(code).toBe(0)
  })
})

describe
  .runIf(ETCD_35)
  .concurrent(`a fault of the discovery service, with etcd ${ETCD_35?.release}`, () => {
    async function confirm(fields: object): Promise<string> {
      const file = writeScenario({ 'etcd-version': '3.5', ...fields })
      const { out, err } = await startCli('confirm', file, `--etcd=${ETCD_35?.directory}`).ended
      expect(out, err).toContain('own: confirmed on')
      return out
    }

    test('an old backup lets two more machines form a second cluster', async () => {
      const out = await confirm({
        cluster: { size: 5, bootstrap: 'discovery', 'boot-at': ['0s', '3s', '3s', '10s', '10s'] },
        discovery: { size: 3 },
        steps: [
          { at: '3s', 'backup-disk': 'discovery' },
          { at: '8s', 'restore-disk': 'discovery' },
          { at: '8s', reboot: 'discovery' },
          { at: '16s', etcdctl: { run: 'put owner old', to: 'm2' } },
          { at: '17s', etcdctl: { run: 'put owner new', to: 'm4' } },
        ],
        duration: '18s',
      })

      expect(out).toMatch(/same +keys on m2: owner old/)
      expect(out).toMatch(/same +keys on m4: owner new/)
    })

    // After SIGTERM, the real etcd 3.5 of the service waits 7 s for its clients, unlike the simulated 0.4.
    test.for(['SIGKILL', 'SIGTERM'])(
      'two members that wait for the third outlast a %s',
      async (signal) => {
        const out = await confirm({
          cluster: { size: 3, bootstrap: 'discovery', 'boot-at': ['0s', '0s', '7s'] },
          steps: [{ at: '4s', kill: { machine: 'discovery', signal } }],
          duration: '12s',
        })

        expect(out).toContain(`same     etcd on discovery, started at 0.0s: ended by ${signal}`)
        expect(out.match(/same +quorum on m\d: no output/g)).toHaveLength(3)
      },
    )
  })

// The read must arrive in the second for which a removed member keeps running. A busy host can miss
// that, so the test asks for one confirmed run out of several.
test.concurrent.for(RELEASES)(
  'the stale read from a removed leader is confirmed on etcd $release',
  async ({ version, directory }) => {
    const file = 'scenarios/upstream/read-from-removed-leader.yaml'
    const options = [`--etcd-version=${version}`, `--etcd=${directory}`, '--repeat=1']
    let out = ''
    for (let attempt = 0; attempt < 8 && !out.includes(': confirmed on'); attempt += 1)
      out = (await startCli('confirm', file, ...options).ended).out

    expect(out).toMatch(/same .* put k new on m2: OK\n +same .* get k on m1: k old\n/)
    expect(out).toContain(': confirmed on')
  },
)

/** Runs a script of docs/etcd-bugs/ with the etcd in a directory, and returns its output. */
async function reproduce(script: string, directory: string): Promise<string> {
  const path = `PATH=${directory}:${process.env.PATH}`
  return (await run(['env', path, 'bash', `docs/etcd-bugs/${script}`])).out
}

test.concurrent.for(RELEASES)(
  'the script in the report of the WAL without members shows it on etcd $release',
  async ({ directory }) => {
    const out = await reproduce('wal-without-members.sh', directory)

    expect(out).toMatch(/exit code 1\n.*deadline exceeded\n.*peers: \[\].*\nelections won: 0\n/)
  },
)

test.concurrent.for(RELEASES)(
  'the script in the report of the stale read shows it on etcd $release',
  async ({ directory }) => {
    let out = ''
    for (let attempt = 0; attempt < 8 && !out.includes('OK\nk\nold\n'); attempt += 1)
      out = await reproduce('read-from-removed-leader.sh', directory)

    expect(out).toContain('OK\nk\nold\n')
  },
)
