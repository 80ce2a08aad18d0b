// Compares how real and simulated etcdctl read unusual and malformed command lines.

import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { shellSplit } from '../../src/etcd/etcdctl/shell-split.ts'
import { runScenario, SimError, scenario } from '../../src/index.ts'
import { run } from './child.ts'
import { RealMember } from './real-member.ts'
import { RELEASES, type Release } from './releases.ts'

const IP = '127.77.15.1'
const INPUT = '\nget /a --prefix=T --limit 0x1\n\n\n'

/** They run in this order against one member. */
const COMMANDS = [
  'put --command-timeout 2s /a 1',
  '--command-timeout 2000ms put /ab 2',
  'put -- --prefix -1',
  'put member remove',
  'put /a 3 --prev-kv=t',
  'put /a 4 --prev-kv --prev-kv=0',
  'put /a --prev-kv false',
  'get -- --prefix',
  'get member',
  'get /a --prefix=1',
  'get /a --prefix=False',
  'get --consistency s /a',
  '--consistency s get /a',
  '--prefix=TRUE get /a',
  '--prefix /a get',
  '--hex get /a',
  '--hex=0 g /a',
  '-w simple get /a',
  '-wsimple get /a',
  'get /a -w=simple',
  'get /a -w json -w simple',
  'get /a --prefix --limit 0x1',
  'get /a --prefix --limit=1 --limit=0_2',
  'get /a --rev=02',
  'get /a --consistency=x --consistency l',
  'get - --print-value-only=1',
  'txn -i=false',
  'txn -iwsimple',
  'lease --command-timeout=4s list',
  'lease --command-timeout 4s l',
  '--keys=1 lease timetolive 1',
  'lease --keys 1 timetolive',
  'alarm --hex list',
  'lock --ttl 0xa /l echo held',
  'del /a --prefix=0',
  'del /a --prefix=1 --prev-kv=True',
  // Malformed.
  'del /a --prefix=yes',
  'del /a --prefix=',
  'del /a --prefix=tRUE --prefix',
  'member add m2 --learner=no --peer-urls=http://127.77.15.2:2380',
  'elect -l=x /e',
  'get /a --limit=x',
  'get /a --limit=1.5',
  'get /a --limit=1__0',
  'get /a --rev=09',
  'get /a --rev=99999999999999999999',
  'get /a --limit --prefix',
  'get /a --command-timeout=5',
  'get /a --command-timeout soon',
  'lock --ttl=1s /l',
  'member update 1 --peer-urls=10.10.10.3:2380',
  'member update 1 --peer-urls http://10.10.10.3',
  'member update 1 --peer-urls=http://10.10.10.3:2380/path',
  'member update zz',
  'member add m2 --peer-urls=http://10.10.10.3:2380,',
  'member add m2 --peer-urls=ftp://10.10.10.3:2380',
  'member add m2 --peer-urls=http://10.10.10.3',
  'get /a --limit',
  'get /a -prefix',
  'get /a ---prefix',
  'get /a --pre',
  'user add -i u',
  '--prefix get /a',
  '--cluster endpoint health',
  'member --learner add m2',
  '-- get /a',
]

/** What a scenario does with a command or a flag that it does not know. */
const REFUSED = 'refused as invalid input'
const USAGE_ERROR = /^Error: (unknown (command|flag|shorthand)|flag needs an argument|bad flag)/

/** Returns the output of a successful command, and otherwise the exit code and the error. */
const summarize = (code: number | null, output: string): string =>
  code === 0 ? output : `${code} ${/^Error: .*/m.exec(output)?.[0]}`

function isRefused(etcdctl: string, { version }: Release): boolean {
  try {
    scenario({
      'etcd-version': version,
      cluster: 1,
      steps: [{ at: '5s', etcdctl }],
      duration: '9s',
    })
    return false
  } catch (error) {
    if (error instanceof SimError) return true
    throw error
  }
}

function simulate(release: Release): ReadonlyMap<string, string> {
  const accepted = COMMANDS.filter((line) => !isRefused(line, release))
  const steps = accepted.map((line, index) => ({
    at: `${5 + index}s`,
    etcdctl: { run: line, input: line.startsWith('txn') ? INPUT : '' },
    as: `c${index}`,
    'allow-failure': true,
  }))
  const duration = `${10 + steps.length}s`
  const { trace } = runScenario(
    scenario({ 'etcd-version': release.version, cluster: 1, steps, duration }),
  )
  const results = new Map(COMMANDS.map((line) => [line, REFUSED]))
  for (const { event } of trace.from(1))
    if (event.kind === 'etcdctl.exited')
      results.set(accepted[Number(event.id.slice(1))] ?? '', summarize(event.code, event.output))
  return results
}

describe.each(RELEASES)('etcdctl $release', (release) => {
  let member: RealMember
  let simulated: ReadonlyMap<string, string>

  beforeAll(async () => {
    simulated = simulate(release)
    const binary = join(release.directory, 'etcd')
    const flags = [`--initial-cluster=m1=http://${IP}:2380`]
    member = new RealMember({ name: 'm1', ip: IP, flags, binary, hasV2Api: false })
    await member.ready()
  })
  afterAll(() => member.stop())

  test.each(COMMANDS)('%s', async (line) => {
    const { code, out, err } = await run(
      [join(release.directory, 'etcdctl'), ...(shellSplit(line) ?? [])],
      { env: { ETCDCTL_ENDPOINTS: member.client }, stdin: line.startsWith('txn') ? INPUT : '' },
    )

    // Without a command, etcdctl prints its help and exits with 0.
    const isUnknown = USAGE_ERROR.test(err) || (code === 0 && out.startsWith('NAME:'))
    const real = isUnknown ? REFUSED : summarize(code, code === 0 ? out : err)
    expect(simulated.get(line)).toBe(real)
  })
})
