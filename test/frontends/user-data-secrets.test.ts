// The outputs that have shown a secret of user-data, or have hidden too much to be of use.

import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { lintDocument } from '../../src/harness/scenario/lint-document.ts'
import { formatReport, runScenario, type ScenarioInput, scenario } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'
import { etcdsim, runCli, writeTempFile } from './cli/run-cli.ts'
import { cloudConfig, ETCD } from './cloud-config.ts'

/** Returns everything that a run of one machine shows. */
function show(userData: string, more: Partial<ScenarioInput> = {}): string {
  const run = runScenario(
    scenario({
      cluster: { size: 1, 'user-data': userData },
      expect: [{ at: '4s', healthy: true }],
      duration: '4s',
      ...more,
    }),
  )
  return JSON.stringify([run, [...run.trace], run.report()])
}

const withVariables = (text: string) =>
  cloudConfig({ kv: 'EnvironmentFile=/a\nExecStart=/usr/bin/etcd', '/a': text })

test.each([
  'ETCD_LISTEN_CLIENT_URLS="http://0.0.0.0:2379',
  'ETCD_LISTEN_CLIENT_URLS="http://0.0.0.0:2379,',
  "ETCD_INITIAL_CLUSTER='a=http://a:1,\nb=http://b:1",
  'ETCD_FEATURE_GATES="LeaseCheckpoint=true,',
  'ETCD_NAME="a',
  'ETCD_DATA_DIR="/a',
  'ETCD_INITIAL_CLUSTER_TOKEN="',
  'ETCD_SNAPSHOT_COUNT="5',
  'HTTPS_PROXY="http://me:hunter@a:1',
])('the lines after the open quote of %j are hidden', (start) => {
  for (const line of ['hunter=hunter', '# hunter', 'DB=pg://me:hunter@a/hunter'])
    expect(show(withVariables(`${start}\n${line}\n`))).not.toContain('hunter')
})

test.each([
  'ETCD_DATA_DIR="/a key=hunter"',
  'ETCD_DATA_DIR=/aSTRIPE=hunter',
  'ETCD_DATA_DIR=/adsn=pg://me:hunter@a',
  'ETCD_INITIAL_CLUSTER_TOKEN="a --discovery-password hunter"',
  'ETCD_INITIAL_CLUSTER=a=http://a:1AWS_KEY=hunter',
  'ETCD_DISCOVERY=https://a.example/b--discovery-proxy=http://me:hunter@c',
  'ETCD_DISCOVERY_PROXY=https://me:hunter/hunter@a.example/b',
  'ETCD_DISCOVERY=https://hunter/hunter@a.example/b',
])('the secret in %s is hidden', (line) => {
  expect(show(withVariables(`${line}\n`))).not.toContain('hunter')
})

test("the error about a member's URL has the URL, even if its name looks like a variable", () => {
  expect(show(withVariables('ETCD_INITIAL_CLUSTER=NODE_1=http://a\n'))).toContain(
    'port\\": http://a',
  )
})

test('the peers file of etcd 0.4 is masked', () => {
  const kv = 'ExecStart=/usr/bin/etcd -peers-file /a'
  const shown = show(cloudConfig({ kv, '/a': 'me:hunter@10.0.0.9:7001\n' }), {
    'etcd-version': '0.4',
  })

  expect(shown).toContain('REDACTED@10.0.0.9')
  expect(shown).not.toContain('hunter')
})

test('`join` repeats no secret of a configuration file that etcd rejects', () => {
  const userData = cloudConfig({
    kv: 'ExecStart=/usr/bin/etcd --config-file /a',
    '/a': 'listen-peer-urls: ftp://me:hunter@a:1\n',
  })
  const shown = show(cloudConfig({ kv: ETCD }), {
    machines: [{ name: 'm2', 'private-ipv4': '10.10.10.2', 'user-data': userData }],
    steps: [{ at: '4s', join: 'm2' }],
    duration: '8s',
  })

  expect(shown).toMatch(/rejects its settings: [^"]*REDACTED@a:1/)
  expect(shown).not.toContain('hunter')
})

test('a stray word is named by its file, its line and the flag before it', () => {
  const text = cloudConfig({ kv: `${ETCD} \\\n  --enable-pprof hunter` })
  const line = text.split('\n').findIndex((one) => one.includes('hunter')) + 1
  const file = join(dirname(writeTempFile('node.yaml', text)), 'a.yaml')
  const cluster = { size: 1, 'user-data': 'node.yaml' }
  writeFileSync(file, stringify({ cluster, expect: [{ at: '4s', healthy: true }], duration: '4s' }))
  const run = runScenario(loadScenario(file))
  const report = formatReport(run.report()).join('\n')

  expect(report).toContain('"<word after --enable-pprof>" is not a valid flag')
  expect(report).toContain(
    `node.yaml, line ${line}: etcd exits, because the word after --enable-pprof`,
  )
  expect(JSON.stringify([report, [...run.trace]])).not.toContain('hunter')
})

test('the JSON of a run has references in place of user-data', () => {
  const withSecret = (word: string) => cloudConfig({ kv: ETCD, '/a': `hunter ${word}` })
  const steps = [{ at: '3s', reboot: { machine: 'm1', 'user-data': withSecret('b') } }]
  const shown = show(withSecret('a'), { steps })

  expect(shown).toContain('"userData":"ref:#2"')
  expect(shown).not.toContain('hunter')
})

test('the item of a merged config has no path, and its address still accepts it', () => {
  const source = 'https://configs.example/hunter'
  const userData = stringify({
    variant: 'flatcar',
    version: '1.0.0',
    ignition: { config: { merge: [{ source }] } },
    systemd: { units: [{ name: 'etcd-member.service', enabled: true }] },
  })
  const accepted = show(userData, { 'allow-skipped': [source], strict: true })

  expect(show(userData)).toMatch(
    /user-data:6: The config https:\/\/configs.example \(\w{4}\) is not/,
  )
  expect(show(userData) + accepted).not.toContain('hunter')
  expect(accepted).toContain('"failures":[]')
})

const ENCODED = btoa('#cloud-config\nwrite_files: [{ path: /a, content: hunter }]\n')

test.each([
  ENCODED,
  `/${ENCODED.replace(/=+$/, '')}`,
  `data:;base64,${ENCODED}`,
  'https://me:hunter@a.example/b',
  '#!/bin/sh hunter',
  'echo hunter > /a',
  '{"ignition": "hunter"}',
])('no error repeats the value %s of user-data', async (value) => {
  const text = stringify(
    { cluster: { size: 1, 'user-data': value }, duration: '5s' },
    { lineWidth: 0 },
  )
  for (const written of [text, `${text} a: [`, text.replace('duration', 'duratio')]) {
    const { err, code } = await etcdsim('run', writeTempFile('a.yaml', written))

    expect(code).toBe(2)
    expect(err).toMatch(/a\.yaml:\d+:/)
    expect(err).not.toMatch(new RegExp(`hunter|${ENCODED.slice(10, 30)}`))
  }
})

test.each(['infra/node.bu', 'my infra/nöde', '../modules/etcd/templates/user-data'])(
  'the error about the missing file %s names it',
  async (name) => {
    const text = stringify({ cluster: { size: 1, 'user-data': name }, duration: '5s' })

    expect((await etcdsim('run', writeTempFile('a.yaml', text))).err).toContain(`"${name}"`)
  },
)

test.each([
  [{}, true],
  [{ CI: 'true' }, false],
])('on a terminal with %j, a code frame of user-data is shown: %s', async (env, isShown) => {
  const text =
    '#cloud-config\nwrite_files:\n  - path: /a\n    content: hunter\n    permission: "0600"\n'
  const { out } = await runCli(['validate', writeTempFile('a.yml', text)], {
    env,
    isTerminal: true,
  })

  expect(out).toContain('a.yml:5:')
  expect(out.includes('hunter')).toBe(isShown)
})

test('only a repeated key that replaces its value is said to do so', () => {
  const codesOf = (text: string) =>
    lintDocument('a', `#cloud-config\n${text}${text}`).map(({ code }) => code)

  expect(codesOf('hostname: a\n')).toEqual(['CLOUD_CONFIG_DUPLICATE_KEY'])
  expect(codesOf('users: [{ name: a }]\n')).toEqual([])
})

test.each(['https://ops:hunter@disc.example/TOKEN', 'https://disc.example/TOKEN?key=hunter'])(
  'a cluster forms with the discovery URL %s, and hides its secret',
  (url) => {
    const token = '0123456789abcdef0123456789abcdef'
    const userData = `#cloud-config
coreos:
  etcd2:
    discovery: ${url.replace('TOKEN', token)}
    advertise-client-urls: http://$private_ipv4:2379
    initial-advertise-peer-urls: http://$private_ipv4:2380
    listen-client-urls: http://0.0.0.0:2379
    listen-peer-urls: http://$private_ipv4:2380
  units: [{ name: etcd2.service, command: start }]
`
    const run = runScenario(
      scenario({
        cluster: { size: 3, 'user-data': userData },
        'allow-skipped': ['etcd2'],
        expect: [
          { at: '10s', healthy: true },
          { at: '10s', healthy: false },
        ],
        duration: '10s',
      }),
    )

    expect(run.failures).toMatchObject([{ name: expect.stringContaining('healthy: false') }])
    expect(run.report().registries).toMatchObject([{ token }])
    expect(JSON.stringify([run, [...run.trace], run.report()])).not.toContain('hunter')
  },
)
