// The behaviour of 3.6 and 3.7 is read in upstream's source.

import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { type EtcdVersion, V3_VERSIONS } from '../../../src/base/version.ts'
import { staticMemberFlags, withJoinFlags } from '../../../src/etcd/shared/member-flags.ts'
import { Simulation, scenario } from '../../../src/index.ts'

/** Runs commands on m1, each with its input after `<`, and returns the code and output of the last. */
function lastResult(version: EtcdVersion, commands: readonly string[], flags: string[] = []) {
  const run = Simulation.start(
    scenario({ 'etcd-version': version, cluster: { size: 1, flags }, duration: '1h' }),
  )
  run.runUntil('7s')
  let result = ''
  run.on('etcdctl.exited', ({ event }) => {
    result = `${event.code} ${event.output}`
  })
  for (const [index, command] of commands.entries()) {
    const [line = '', input = ''] = command.split('<')
    result = ''
    run.apply({
      etcdctl: { run: line, input, from: 'm1' },
      as: `step${index}`,
      'allow-failure': true,
    })
    run.runUntil(() => result !== '', { by: run.now + seconds(20) })
  }
  return result
}

const member = (n: number) => ({
  name: `m${n}`,
  peerUrl: `http://10.10.10.${n}:2380`,
  clientUrl: `http://10.10.10.${n}:2379`,
})

const AUTH = [
  'user add root:a',
  'user add u:a',
  'lease grant 99',
  'put k v --lease=$step2',
  'auth enable',
]
const UNKNOWN_FLAG = /^1 Error: unknown flag/
const USAGE = /^0 USAGE/

/** The commands, and the result from each version on at which it changes. */
const CASES: readonly [readonly string[], Partial<Record<EtcdVersion, RegExp>>][] = [
  [['put a 1', '--command-timeout 3s compact 2'], { '3.4': /^0 compacted revision 2/ }],
  [['lock a etcdctl mem l'], { '3.4': /^0 .*started/ }],
  [['auth status'], { '3.4': USAGE, '3.5': /^0 Authentication Status/ }],
  [['member list --consistency=s'], { '3.4': UNKNOWN_FLAG, '3.6': /^0 .*started/ }],
  [
    ['member list --consistency=x'],
    { '3.4': UNKNOWN_FLAG, '3.6': /^4 Error: unknown consistency/ },
  ],
  [
    ['downgrade cancel'],
    { '3.4': /^1 (Error: unknown command "downgrade".*){2}/s, '3.6': /^0 Downgrade/ },
  ],
  [['snapshot save'], { '3.4': /one argument\n$/, '3.6': /one argument <filename>\n$/ }],
  // The output is stdout followed by stderr, so the order shows the stream of the healthy line.
  [
    ['endpoint health --endpoints=10.10.10.1:1,10.10.10.1:2379'],
    { '3.4': /is unhealthy.*is healthy/s, '3.5': /is healthy.*is unhealthy/s },
  ],
  [['snapshot status a'], { '3.4': /^1 Error: stat/, '3.5': /^1 Deprecated/, '3.6': USAGE }],
  [
    ['del a z'],
    {
      '3.4': /^0 0\n$/,
      '3.5': /^0 In etcd v3.6.*\n0\n$/,
      '3.6': /^0 Warning: Keys between "a" and "z".*\n0\n$/,
    },
  ],
  [['del a z --range'], { '3.4': UNKNOWN_FLAG, '3.5': /^0 0\n$/ }],
  [
    ['txn<\ndel a z\n\n\n'],
    { '3.4': /^0 SUCCESS/, '3.5': /^0 In etcd.*SUCCESS/s, '3.6': /^0 Warning.*SUCCESS/s },
  ],
  [["txn<\nput a 'x y'\n\n\n", 'get a'], { '3.4': /^0 a\nx\n$/, '3.5': /^0 a\nx y\n$/ }],
  [['get a --count-only'], { '3.4': UNKNOWN_FLAG, '3.5': /^128 Error: --count-only is only/ }],
  [['put a 1', 'put b 2', 'get a z --min-mod-rev=3'], { '3.4': UNKNOWN_FLAG, '3.6': /^0 b\n2\n$/ }],
  [['lock a etcdctl put'], { '3.4': /^1 .*exit status 128/s, '3.5': /^128 / }],
  [
    ['member add b --learner --peer-urls=http://b:1'],
    { '3.4': /added to/, '3.6': /added as learner to/ },
  ],
  [['defrag'], { '3.4': /\]\n$/, '3.6': /\]\. took \S+\n$/ }],
  [
    ['endpoint status'],
    { '3.4': /^0 ([^,]*,){9} \n$/, '3.6': /^0 ([^,]*,){6} \d+%,([^,]*,){8} false\n$/ },
  ],
  [['endpoint hashkv'], { '3.4': /^0 \S+, \d+\n$/, '3.6': /^0 \S+, \d+, 1\n$/ }],
  [
    ['role add root', 'role get root'],
    { '3.4': /Read:\nKV Write:\n$/, '3.6': /Write:\n\t\[, <open ended>\n$/ },
  ],
  [
    ['snapshot save a', 'snapshot restore a --data-dir=d', 'snapshot restore a --data-dir=d'],
    { '3.4': /"d" exists/, '3.5': /"d" not empty/, '3.6': UNKNOWN_FLAG },
  ],
  [
    [...AUTH, 'lease keep-alive $step2 --once --user=u:a'],
    { '3.4': /^0 /, '3.5': /^2 .*permission denied/ },
  ],
  [
    [...AUTH, 'lease timetolive $step2 --keys --user=u:a'],
    { '3.4': /^0 /, '3.5': /^2 .*permission denied/ },
  ],
  [[...AUTH, 'endpoint health --user=u:a'], { '3.4': /^0 .* is healthy/ }],
]

const expectedOn = (version: EtcdVersion, results: Partial<Record<EtcdVersion, RegExp>>) =>
  Object.entries(results).findLast(([since]) => since <= version)?.[1] ?? ''

describe.each(V3_VERSIONS)('etcdctl %s', (version) => {
  test.each(CASES)('%j', (commands, results) => {
    expect(lastResult(version, commands)).toMatch(expectedOn(version, results))
  })

  test('endpoint health under an alarm', () => {
    const commands = [`put a<${'x'.repeat(200_000)}`, 'endpoint health']
    expect(lastResult(version, commands, ['--quota-backend-bytes=100000'])).toMatch(
      expectedOn(version, {
        '3.4': /^0 .* is healthy/,
        '3.5': /^1 .*Active Alarm\(s\): NOSPACE \n/,
      }),
    )
  })

  test('a learner among the endpoints', () => {
    const run = Simulation.start(
      scenario({
        'etcd-version': version,
        cluster: 1,
        machines: [{ name: 'm2', bare: true, 'private-ipv4': '10.10.10.2' }],
        duration: '1h',
      }),
    )
    const results: string[] = []
    run.on('etcdctl.exited', ({ event }) => results.push(`${event.code} ${event.output}`))
    const etcdctl = (line: string, to: string[]) => {
      run.apply({ etcdctl: { run: line, from: 'm1', to }, 'allow-failure': true })
      run.runUntil(run.now + seconds(6))
      return results.at(-1)
    }
    run.runUntil('7s')
    etcdctl('member add m2 --learner --peer-urls=http://10.10.10.2:2380', ['m1'])
    run.apply({
      start: {
        machine: 'm2',
        flags: [...withJoinFlags(staticMemberFlags(member(2)), [member(1), member(2)])],
      },
    })
    run.runUntil(run.now + seconds(5))

    expect(etcdctl('put a 1', ['m2', 'm1'])).toMatch(
      expectedOn(version, { '3.4': /^1 .*not supported for learner/, '3.5': /^0 OK/ }),
    )
    expect(etcdctl('snapshot save a', ['m2'])).toMatch(
      expectedOn(version, {
        '3.4': /^5 Error: context deadline exceeded/,
        '3.5': /^0 Snapshot saved/,
      }),
    )
  })
})

test.each([
  ['3.4', 'transport is closing'],
  ['3.5', 'error reading from server: EOF'],
] as const)(
  'etcdctl %s reports a server that is killed during a write as "%s"',
  (version, text) => {
    const run = Simulation.start(
      scenario({
        'etcd-version': version,
        cluster: 2,
        steps: [
          { at: '4s', pause: 'm2' },
          { at: '4.1s', etcdctl: { run: 'put a 1', to: 'm1' }, 'allow-failure': true },
          { at: '4.5s', kill: { machine: 'm1', signal: 'SIGKILL' } },
        ],
        duration: '5s',
      }),
    )
    let output = ''
    run.on('etcdctl.exited', ({ event }) => {
      output = event.output
    })

    run.runUntil('5s')

    expect(output).toContain(`Error: rpc error: code = Unavailable desc = ${text}`)
  },
)

test('a watch that is resumed before its first event reports the write that preceded it', () => {
  const run = Simulation.start(
    scenario({
      cluster: 1,
      steps: [
        { at: '4s', etcdctl: 'put a 1' },
        { at: '5s', etcdctl: { run: 'watch a', from: 'operator' }, as: 'watch' },
        { at: '6s', 'reset-connections': 'm1' },
      ],
      duration: '9s',
    }),
  )

  run.runUntil('9s')

  expect(run.stepMonitor.outcomeOf('watch')?.text).toBe('PUT\na\n1\n')
})

describe('a prefix of a command', () => {
  test.each(['comp 1', 'm list', 'de a', 'user g u', 'snapshot s a'])(
    'is rejected if it is ambiguous: %s',
    (line) => {
      expect(() => lastResult('3.4', [line])).toThrow('Unknown or unsupported etcdctl command')
    },
  )

  test('competes only with the commands of its version', () => {
    expect(lastResult('3.6', ['snapshot s a'])).toMatch(/^0 .*Snapshot saved at a/s)
  })
})
