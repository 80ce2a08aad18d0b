import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { SCENARIO_FILE } from '../../../../src/frontends/web/documents.ts'
import { execute } from '../../../../src/frontends/web/execute.ts'
import type { RunSpec } from '../../../../src/frontends/web/run-spec.ts'
import { etcdsim } from '../../../frontends/cli/run-cli.ts'
import { longTest } from '../../../support/long-suite.ts'
import { applyPrintedDiff, requirePatch } from '../../../support/patch.ts'

type Files = Readonly<Record<string, string>>

const fixture = (name: string): string => readFileSync(`test/fixtures/deployments/${name}`, 'utf8')

/** Runs a command on the first of some files, and checks that it changes none of them. */
async function runOn(files: Files, command: readonly string[] = ['diagnose']) {
  const directory = mkdtempSync(join(tmpdir(), 'etcdsim-edits-'))
  const paths = Object.keys(files).map((name) => join(directory, name))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), text)
  }
  const read = () => paths.map((path) => readFileSync(path, 'utf8'))
  const { out } = await etcdsim(...command, paths[0] ?? '')
  expect(read()).toEqual(Object.values(files))
  return { out, read }
}

/** Returns the files after `patch` has applied the output of a command. */
async function patched(files: Files, command?: readonly string[]): Promise<readonly string[]> {
  const { out, read } = await runOn(files, command)
  applyPrintedDiff(out)
  return read()
}

const fixesOf = async (files: Files) =>
  JSON.parse((await runOn(files, ['diagnose', '--json'])).out).findings.map(
    ({ fix }: { fix: unknown }) => fix,
  )

const SLOW_HEARTBEAT = 'ETCD_DATA_DIR=/data\nETCD_HEARTBEAT_INTERVAL=250\n'
const USER_DATA =
  '#cloud-config\ncoreos:\n  etcd:\n    addr: $private_ipv4:4001\n  units:\n    - name: etcd.service\n      enable: true\n'
const STARTED = USER_DATA.replace('enable: true', 'command: start')
const withUserData = (userData: string) => ({
  'etcd-version': '0.4',
  machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', 'boot-at': '0s', 'user-data': userData }],
  duration: '10s',
})

describe.runIf(requirePatch())('patch applies the printed diff', () => {
  longTest('to a template, which gets one edit with its variable', async () => {
    const text = fixture('statefulset-short-names.yaml')

    expect(await patched({ 'kv.yaml': text })).toEqual([
      text.replace(/(\/\/(?:kv-\d|\$\(POD\))):2380/g, '$1.kv:2380'),
    ])
  })

  test.each([['diagnose'], ['walk', '--explain']])(
    'to inline user-data, with its indentation and CRLF: %s',
    async (...command) => {
      const text = fixture('units-under-etcd.yaml').replaceAll('\n', '\r\n')

      expect(await patched({ 'a.yaml': text }, command)).toEqual([
        text.replace(/^ {2}( +(units:|- name: etcd|command:))/gm, '$1'),
      ])
    },
  )

  test('to user-data in another directory than its scenario', async () => {
    const scenario = JSON.stringify(withUserData('./nodes/m 1.yaml'), null, 2)

    expect(await patched({ 'a.json': scenario, 'nodes/m 1.yaml': USER_DATA })).toEqual([
      scenario,
      STARTED,
    ])
  })

  longTest('to user-data in a JSON string', async () => {
    expect(await patched({ 'a.json': JSON.stringify(withUserData(USER_DATA)) })).toEqual([
      JSON.stringify(withUserData(STARTED)),
    ])
  })

  test.each<[string, (text: string) => string]>([
    ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
    ['a byte order mark', (text) => `\ufeff${text}`],
    ['no final newline', (text) => text.trimEnd()],
    ['CRLF and no final newline', (text) => text.trimEnd().replaceAll('\n', '\r\n')],
  ])('to a file with %s', async (_, convert) => {
    const text = 'ETCD_HEARTBEAT_INTERVAL=250\nETCD_DATA_DIR=/data\n'

    expect(await patched({ 'etcd.env': convert(text) })).toEqual([
      convert(`${text}ETCD_ELECTION_TIMEOUT=2500\n`),
    ])
  })

  test('next to a password, which is not printed', async () => {
    const text = `ETCD_ROOT_PASSWORD=hunter2\n${SLOW_HEARTBEAT}DB_SECRET=hunter2\n`
    const { out, read } = await runOn({ 'etcd.env': text })
    applyPrintedDiff(out)

    expect(out).not.toContain('hunter2')
    expect(read()).toEqual([text.replace('/data\n', '/data\nETCD_ELECTION_TIMEOUT=2500\n')])
  })

  test('that replaces a flag by its feature gate', async () => {
    const scenario = (flags: string) =>
      `etcd-version: "3.7"\ncluster: { size: 1, flags: [${flags}] }\nduration: 10s\n`

    expect(await patched({ 'a.yaml': scenario('--experimental-initial-corrupt-check') })).toEqual([
      scenario('--feature-gates=InitialCorruptCheck=true'),
    ])
  })
})

describe('no diff is printed', () => {
  test('if the line to change has a password', async () => {
    const text =
      '[Service]\nEnvironment=ETCD_DATA_DIR=/d ETCD_HEARTBEAT_INTERVAL=250 ETCD_ROOT_PASSWORD=hunter2\n'
    const { out } = await runOn({ 'etcd.service': text })

    expect(out).toContain('Fix: Start every member with --election-timeout=2500')
    expect(out).not.toMatch(/hunter2|verified/)
  })

  test('and no fix at all, if the patched file still fails', async () => {
    expect(
      await fixesOf({
        'etcd.env': `${SLOW_HEARTBEAT}ETCD_CERT_FILE=/a.crt\nETCD_LISTEN_PEER_URLS=https://127.0.0.1:2380\n`,
      }),
    ).toEqual([null])
  })

  test('if the members of a template need different values', async () => {
    const text = 'cluster: { size: 2, flags: [--name=other] }\nduration: 10s\n'

    expect(await fixesOf({ 'a.yaml': text })).toMatchObject([{ kind: 'advice' }])
  })

  longTest('if it would change the member list of members that serve', async () => {
    const text = fixture('compose-healthy.yml').replaceAll('http://kv3:2380', 'http://typo:2380')

    expect(await fixesOf({ 'compose.yml': text })).toMatchObject([
      { kind: 'advice', text: expect.stringContaining('kv3') },
    ])
  })
})

test('run diagnoses a failure only if it is unexpected', async () => {
  const failing =
    'cluster: { size: 1, flags: [--election-timeout=60000] }\nexpect: [{ by: 5s, leader: any }]\nduration: 5s\n'

  expect((await runOn({ 'a.yaml': failing }, ['run'])).out).toContain(
    'Diagnosis: The election timeout',
  )
  expect(
    (await runOn({ 'a.yaml': `${failing}expected-failure: [exit, leader]\n` }, ['run'])).out,
  ).not.toContain('Diagnosis:')
})

test('the playground shows a diff of the scenario, unless the run differs from its text', () => {
  const spec = {
    scenarioName: 'a',
    edits: { [SCENARIO_FILE]: fixture('units-under-etcd.yaml') },
    steps: [],
  }
  const fixOf = (own: RunSpec) =>
    execute(own, { scenarios: {}, files: {}, version: '' }).run.verifyFixes()[0]?.fix?.kind

  expect(fixOf(spec)).toBe('edit')
  expect(fixOf({ ...spec, seed: 'other' })).toBe('advice')
})
