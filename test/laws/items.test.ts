// The laws of `allow-skipped`: the printed line, once pasted, holds on every seed, and an accepted
// command whose arguments change needs a new item.
//
// Exceptions: `(*)` accepts any arguments. A command that is spelled out in the scenario accepts
// any value of its variables, and any quoting. One edit in 30,000 keeps its digest by chance.

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { runScenario, scenario } from '../../src/index.ts'
import { propertyRuns } from '../support/long-suite.ts'

/** Words that differ between machines or seeds once they are expanded, and some that do not. */
const WORDS = [
  ...['$private_ipv4', 'http://$public_ipv4:1', '%H', '/srv/%m', '%b', `\${COREOS_PRIVATE_IPV4}`],
  ...[
    `\${INLINE}`,
    '$FROM_FILE',
    '"a b"',
    'a',
    'b',
    '10.10.10.1',
    '10.10.10.2',
    '--password=otter',
  ],
]

interface Unit {
  readonly format: 'cloud-config' | 'butane'
  readonly key: string
  readonly program: string
  readonly words: readonly string[]
  readonly inline: string
  readonly fromFile: string
  readonly dataDir: string
}

const value = fc.constantFrom('$private_ipv4', '$public_ipv4', '%H', '%m', 'otter', '10.10.10.1')
const words = fc.array(fc.constantFrom(...WORDS), { maxLength: 4 })
const unit: fc.Arbitrary<Unit> = fc.record({
  format: fc.constantFrom('cloud-config', 'butane'),
  key: fc.constantFrom('ExecStartPre', 'ExecStartPost', 'ExecStop'),
  program: fc.constantFrom('/usr/bin/ping', '-/bin/sh', '/opt/bin/fetch'),
  words,
  inline: value,
  fromFile: value,
  dataDir: fc.constantFrom('/var/lib/etcd', '/tmp/%m', '/run/%H'),
})

const commandOf = ({ key, program, words }: Unit) => `${key}=${[program, ...words].join(' ')}`

function toUserData(one: Unit): string {
  const content = `[Service]
Environment=INLINE=${one.inline}
EnvironmentFile=-/etc/environment
EnvironmentFile=/etc/kv.env
${commandOf(one)}
ExecStart=/usr/bin/etcd --data-dir=${one.dataDir}
[Install]
WantedBy=multi-user.target
`
  const [name, path, variables] = ['kv.service', '/etc/kv.env', `FROM_FILE=${one.fromFile}\n`]
  return one.format === 'butane'
    ? stringify({
        variant: 'flatcar',
        version: '1.0.0',
        storage: { files: [{ path, contents: { inline: variables } }] },
        systemd: { units: [{ name, enabled: true, contents: content }] },
      })
    : `#cloud-config\n${stringify({
        write_files: [{ path, content: variables }],
        coreos: { units: [{ name, command: 'start', content }] },
      })}`
}

/** Boots three machines in an order that the seed chooses, and returns the line that the run offers. */
function boot(one: Unit, items: readonly string[], seed: number) {
  const { failures, warnings } = runScenario(
    scenario({
      cluster: { size: 3, 'boot-at': '0s..1s', 'user-data': toUserData(one) },
      'allow-skipped': [...items],
      'allow-etcd-failure': true,
      seed: `${seed}`,
      duration: '4s',
    }),
  )
  const hint = failures.find(({ name }) => name === 'not-simulated')?.hint
  const line = /^'allow-skipped': (.*),$/m.exec(hint ?? '')?.[1]
  return {
    isAccepted: hint === undefined,
    offered: line === undefined ? undefined : (parse(line) as string[]),
    unused: warnings.filter(({ kind }) => kind === 'unused-allow-skipped').length,
  }
}

const ACCEPTED = { isAccepted: true, offered: undefined, unused: 0 }
const numRuns = propertyRuns(60)

test('the printed line has no argument, and holds on every seed once it is pasted', () => {
  fc.assert(
    fc.property(unit, fc.nat(), (one, seed) => {
      const { offered = [] } = boot(one, [], seed)

      expect(offered.filter((item) => item.startsWith('Exec'))).toEqual([
        expect.stringMatching(/^\w+=[\w/]+( \([\da-f]{4}\))?$/),
      ])
      expect(boot(one, offered, seed + 1)).toEqual(ACCEPTED)
    }),
    { numRuns },
  )
})

test('an accepted command needs a new item if an argument or its variable changes', () => {
  const edits = fc.oneof(
    fc.record({ words }),
    fc.record({ inline: value }),
    fc.record({ fromFile: value }),
  )
  const describe = (one: Unit) =>
    one.words.join(' ').replaceAll('INLINE', one.inline).replaceAll('FROM_FILE', one.fromFile)
  fc.assert(
    fc.property(unit, edits, (one, edit) => {
      const edited = { ...one, ...edit }
      const { offered = [] } = boot(one, [], 1)
      const { isAccepted, offered: next = offered } = boot(edited, offered, 2)

      expect(isAccepted).toBe(describe(one) === describe(edited))
      // The new line drops the old item.
      expect(next).toHaveLength(offered.length)
    }),
    { numRuns },
  )
})

test('the command as it is written, and its program with (*), accept it too', () => {
  fc.assert(
    fc.property(unit, fc.nat(), (drawn, seed) => {
      const one = { ...drawn, dataDir: '/var/lib/etcd' }
      const program = commandOf({ ...one, words: [] }).replace('=-', '=')

      expect(boot(one, [commandOf(one)], seed)).toEqual(ACCEPTED)
      expect(boot(one, [`${program} (*)`], seed)).toEqual(ACCEPTED)
      expect(boot(one, [program], seed).isAccepted).toBe(one.words.length === 0)
    }),
    { numRuns },
  )
})
