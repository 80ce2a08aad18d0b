import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { run } from './child.ts'
import { RealMember } from './real-member.ts'
import { ETCD_35 } from './releases.ts'
import { type ServedWorld, scenarioPath, serve } from './served-world.ts'

const BINARIES = ETCD_35?.directory ?? ''
const IP_PREFIX = '127.77.35'

/** Commands whose output depends on neither IDs nor timing. */
const SESSION = [
  'put a 1',
  'put a 2 --prev-kv',
  'put b 3',
  'get a --rev=2',
  'get a --from-key --keys-only --order=DESCEND',
  'get a --rev=99',
  'compaction 3',
  'get a --rev=2',
  'del b --prev-kv',
  'put c 1 --lease=77',
  'lease list',
  'lock l echo held',
  'alarm list',
  'auth status',
  'role add reading',
  'role grant-permission reading read a',
  'role get reading',
  'user get nobody',
  'member remove 1234',
]

describe.runIf(ETCD_35)(`etcd ${ETCD_35?.release}`, () => {
  const members: RealMember[] = []
  let world: ServedWorld

  beforeAll(async () => {
    world = await serve(scenarioPath('one-member-3.5.yaml'), '--at', '6s')
  })
  afterAll(async () => {
    await Promise.all(members.map((member) => member.stop()))
    await world?.stop()
  })

  function startMember(number: number, ...flags: readonly string[]): RealMember {
    const identity = { name: `m${number}`, ip: `${IP_PREFIX}.${number}` }
    const member = new RealMember({ ...identity, flags, binary: join(BINARIES, 'etcd') })
    members.push(member)
    return member
  }

  /** Returns the output, the error message and the exit code, without the client's own log. */
  async function tool(program: 'etcdctl' | 'etcdutl', ...args: readonly string[]): Promise<string> {
    const { code, out, err } = await run([join(BINARIES, program), ...args])
    return `${out}${err.match(/^Error: .*\n/m)?.[0] ?? ''}exit code ${code}`
  }

  const etcdctl = (endpoint: string | undefined, line: string): Promise<string> =>
    tool(
      'etcdctl',
      `--endpoints=${endpoint}`,
      '--dial-timeout=30s',
      '--command-timeout=30s',
      ...line.split(' '),
    )

  async function runSession(endpoint: string | undefined): Promise<readonly string[]> {
    const outputs: string[] = []
    for (const line of SESSION) outputs.push(`$ ${line}\n${await etcdctl(endpoint, line)}`)
    return outputs
  }

  test('etcdctl prints the same against serve as against a real member', async () => {
    const real = startMember(10)
    await real.ready()

    const simulated = await runSession(world.endpoints[0])

    expect(simulated).toEqual(await runSession(real.client))
    expect(simulated[1]).toBe('$ put a 2 --prev-kv\nOK\na\n1\nexit code 0')
  })

  test('a real member starts from a snapshot of a simulated one', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-restore-'))
    const [file, dataDir] = [join(folder, 'saved.db'), `--data-dir=${join(folder, 'data')}`]
    await etcdctl(world.endpoints[0], 'put saved yes')
    expect(await etcdctl(world.endpoints[0], `snapshot save ${file}`)).toContain('exit code 0')
    expect(await tool('etcdutl', 'snapshot', 'restore', file, dataDir)).toBe('exit code 0')

    const restored = startMember(20, dataDir)
    await restored.ready()

    expect(await etcdctl(restored.client, 'get saved')).toBe('saved\nyes\nexit code 0')
  })

  test('three real members bootstrap through the simulated discovery service, and a fourth is rejected', async () => {
    const discovery = `--discovery=${world.discovery}`
    const initialMembers = [1, 2, 3].map((number) => startMember(number, discovery))
    await Promise.all(initialMembers.map((member) => member.ready()))

    const list = await etcdctl(initialMembers[0]?.client, 'member list')
    const fourth = await startMember(4, discovery, '--discovery-fallback=exit').process.ended

    expect(list.match(/(?<=started, )m\d/g)?.sort()).toEqual(['m1', 'm2', 'm3'])
    expect(fourth.code).toBe(1)
    expect(fourth.err).toContain('cluster is full')
  })
})
