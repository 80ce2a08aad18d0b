import { describe, expect, test } from 'vitest'
import { formatIssue, SimError } from '../../../src/base/errors.ts'
import { parseScenarioWithWarnings } from '../../../src/harness/scenario/parse.ts'
import { renderWalkthroughTitle } from '../../../src/harness/view/walk-title.ts'
import { type EtcdVersion, runScenario, scenario } from '../../../src/index.ts'
import { withoutSourceInfo } from './round-trip.ts'

type Files = Readonly<Record<string, string>>

/** Parses `team/cases/a.yaml`. The names of `files` are relative to it. */
const parse = (text: string, files: Files = {}, etcdVersion?: EtcdVersion) =>
  parseScenarioWithWarnings(text, {
    file: 'team/cases/a.yaml',
    read: (path) => files[path],
    etcdVersion,
  })

function errorsOf(call: () => unknown): string {
  try {
    call()
  } catch (thrown) {
    if (thrown instanceof SimError) return thrown.issues.map(formatIssue).join('\n')
    throw thrown
  }
  return ''
}

const butane = (command: string) => `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: etcd.service
      enabled: true
      contents: |
        [Service]
        ExecStart=${command}
        [Install]
        WantedBy=multi-user.target
`
const PLAIN = butane('/usr/bin/etcd')
const PINNED = butane('/usr/bin/docker run --net=host quay.io/coreos/etcd:v3.5.30 etcd')
const HEIR = 'extends: ../base.yaml\nduration: 5s\n'

describe('extends', () => {
  test('gives the scenario that one file with the merged keys gives', () => {
    const base = `title: Base
description: Not inherited
expected-failure: leader
seed: 7
cluster: { size: 3, flags: [--pre-vote=false] }
machines: [{ name: m1, region: eu, names: [a.example], etcd: { flags: [--snapshot-count=5] } }]
hosts: [alice]
bugs: [half-is-a-majority]
allow-skipped: [one]
network: { latency: 1ms, loopback: 1ms, firewall: [{ port: 1 }], links: [{ from: m1, to: m2, latency: 2ms }] }
steps: [{ at: 2s, crash: m1 }]
expect: [{ at: 3s, leader: any }]
duration: 9s
`
    const own = `extends: ../base.yaml
cluster: { flags: [--max-wals=2] }
machines: [{ name: m2, region: us }, { name: m1, names: [b.example], etcd: { flags: [--max-snapshots=2] } }]
hosts: [bob]
allow-skipped: [two]
network: { latency: 3ms, firewall: [{ port: 2 }], links: [{ from: m2, to: m1, latency: 4ms }] }
steps: [{ at: 1s, put: { key: a, value: b } }]
expect: [{ at: 4s, healthy: true }]
`
    const flat = `seed: 7
cluster: { size: 3, flags: [--pre-vote=false, --max-wals=2] }
machines:
  - { name: m1, region: eu, names: [b.example], etcd: { flags: [--snapshot-count=5, --max-snapshots=2] } }
  - { name: m2, region: us }
hosts: [alice, bob]
bugs: [half-is-a-majority]
allow-skipped: [one, two]
network:
  latency: 3ms
  loopback: 1ms
  firewall: [{ port: 1 }, { port: 2 }]
  links: [{ from: m1, to: m2, latency: 2ms }, { from: m2, to: m1, latency: 4ms }]
steps: [{ at: 2s, crash: m1 }, { at: 1s, put: { key: a, value: b } }]
expect: [{ at: 3s, leader: any }, { at: 4s, healthy: true }]
duration: 9s
`
    const [merged, written] = [parse(own, { '../base.yaml': base }), parse(flat)].map((one) => ({
      ...withoutSourceInfo(one.scenario),
      allowedSkips: one.scenario.allowedSkips?.map(({ item }) => item),
    }))

    expect(merged).toEqual(written)
  })

  test.each([
    ['cluster: 3', 'cluster: { flags: [--max-wals=2] }', 3],
    ['cluster: { size: 3, flags: [--max-wals=2] }', 'cluster: 5', 5],
  ])('merges %s and %s', (base, own, size) => {
    const { machines } = parse(HEIR + own, { '../base.yaml': base }).scenario

    expect(machines.map(({ etcd }) => etcd?.args.at(-1))).toEqual(Array(size).fill('--max-wals=2'))
  })

  test('reads each path relative to the file that has it, and appends every steps file', () => {
    const { machines, steps } = parse(`${HEIR}steps-file: own.ndjson`, {
      '../base.yaml': 'extends: shared/root.yaml\nsteps-file: base.ndjson',
      '../shared/root.yaml': 'cluster: { size: 1, user-data: node.bu }',
      '../shared/node.bu': PLAIN,
      '../base.ndjson': '{"at":"1s","reboot":{"machine":"m1","user-data":"next.bu"}}\n',
      '../next.bu': PINNED,
      'own.ndjson': '{"at":"2s","crash":"m1"}\n',
    }).scenario

    expect(machines[0]).toMatchObject({ userData: PLAIN, userDataFile: '../shared/node.bu' })
    expect(steps.flatMap(({ actions }) => actions)).toMatchObject([
      { kind: 'reboot', change: { userData: PINNED } },
      { kind: 'crash' },
    ])
  })

  test.each<[string, string, Files, string | RegExp]>([
    ['a missing base', HEIR, {}, /^team\/cases\/a.yaml:1:10: .*"team\/base.yaml" does not exist/],
    ['a list of bases', 'extends: [a, b]', {}, 'is not the path of one file'],
    ['a base that is a list', HEIR, { '../base.yaml': '[1]' }, 'is not a scenario'],
    ['itself as its base', 'extends: ./a.yaml', {}, 'team/cases/a.yaml -> team/cases/a.yaml.'],
    [
      'a cycle',
      HEIR,
      { '../base.yaml': '\nextends: cases/a.yaml' },
      /^team\/base.yaml:2:10: .*a.yaml -> team\/base.yaml -> team\/cases\/a.yaml\./,
    ],
    ['bad YAML in the base', HEIR, { '../base.yaml': 'a: 1\na: 2' }, /^team\/base.yaml:2:1: /],
    [
      'an inherited step after the end',
      `${HEIR}steps: [{ at: 1s, crash: m1 }]`,
      { '../base.yaml': 'cluster: 1\nsteps:\n  - { at: 9s, boot: m1 }' },
      /^team\/base.yaml:3:11: .*team\/cases\/a.yaml inherits this value/,
    ],
    [
      'its own step after those of the base',
      `${HEIR}steps: [{ at: 2s, crash: m9 }]`,
      { '../base.yaml': 'cluster: 1\nsteps: [{ at: 1s, reboot: m1 }]' },
      /^team\/cases\/a.yaml:3:26: Unknown machine/,
    ],
    [
      "the cluster's missing user-data",
      `${HEIR}machines: [{ name: m1, region: eu }]`,
      { '../base.yaml': 'cluster: { size: 2, user-data: gone.bu }' },
      /^team\/base.yaml:1:32: [^\n]*$/,
    ],
    [
      'a machine that it has twice',
      `${HEIR}machines: [{ name: m1 }, { name: m1 }]`,
      { '../base.yaml': 'cluster: 1\nmachines: [{ name: m1 }]' },
      'SCENARIO_DUPLICATE_MACHINE',
    ],
  ])('locates %s', (_, text, files, message) => {
    expect(errorsOf(() => parse(text, files))).toMatch(message)
  })

  test('an object has errors with its own paths, and its base with lines', () => {
    const read = () => 'cluster: 1\nsteps: [{ at: 1s, crash: m8 }]'
    const input = { extends: 'base.yaml', steps: [{ at: '2s', crash: 'm9' }], duration: '5s' }

    expect(errorsOf(() => scenario(input, { read }))).toMatch(
      /^steps\[0\]\.crash: Unknown machine "m9".*\nbase.yaml:2:26: Unknown machine "m8"/,
    )
  })

  test.each([{ steps: [{ at: '1s', crash: 'm1' }] }, { duration: '9s' }])(
    'is what the error suggests if a resolved scenario is given %j',
    (added) => {
      const mixed = { ...parse('cluster: 1\nduration: 5s').scenario, ...added }

      expect(errorsOf(() => runScenario(mixed as never))).toContain("extends: 'team/cases/a.yaml'")
    },
  )
})

describe('a list of versions', () => {
  const on = (versions: string, rest = 'cluster: 1') =>
    `etcd-version: ${versions}\n${rest}\nduration: 5s\n`
  const WITH_FILE = 'cluster: { size: 1, user-data: ../node.bu }'

  test('gives a scenario for each, unless one is chosen', () => {
    const versionsOf = (chosen?: EtcdVersion) =>
      parse(on('["3.5", 3.6, 3.5.30]'), {}, chosen).variants.map((one) => one.etcdVersion)

    expect([versionsOf(), versionsOf('3.7')]).toEqual([['3.5', '3.6'], ['3.7']])
  })

  test.each([
    [on('["3.5", "9.9"]'), /a.yaml:1:23: .*SCENARIO_BAD_ETCD_VERSION/],
    [on('[]'), /a.yaml:1:15: /],
    [
      on('["3.6", "3.5"]', 'cluster: { size: 1, bootstrap: discovery-v3 }'),
      /UNSUPPORTED_BOOTSTRAP/,
    ],
    [
      on('["3.5", "3.6"]', WITH_FILE),
      /1:15: .* etcd 3.6, because "3.5.30" in team\/node.bu:9 pins/,
    ],
    [
      on('["3.5", "3.6"]', `cluster:\n  size: 1\n  user-data: |\n${PINNED.replace(/^/gm, '    ')}`),
      /"3.5.30" in team\/cases\/a.yaml:13 pins/,
    ],
    [
      on('["3.5", "3.6"]', 'cluster: 1\nmachines: [{ name: m1, etcd-version: "3.5" }]'),
      /its own "etcd-version" pins m1 to 3.5/,
    ],
  ])('rejects %s', (text, message) => {
    expect(errorsOf(() => parse(text, { '../node.bu': PINNED }))).toMatch(message)
  })

  test('a tag is an error under --etcd-version, and otherwise decides the version that is shown', () => {
    const [text, files] = [on('"3.6"', WITH_FILE), { '../node.bu': PINNED }]

    expect(errorsOf(() => parse(text, files, '3.7'))).toContain('remove --etcd-version')
    expect(errorsOf(() => parse(text, files, '3.5'))).toBe('')
    expect(renderWalkthroughTitle(parse(text, files).scenario, '1').join()).toContain('etcd 3.5')
  })
})
