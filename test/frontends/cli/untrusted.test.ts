import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { escapeOutput } from '../../../src/base/text/escape.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { etcdsim, runCli, writeTempFile } from './run-cli.ts'

describe('files that a scenario names', () => {
  const root = mkdtempSync(join(tmpdir(), 'etcdsim-untrusted-'))
  const project = join(root, 'project')
  mkdirSync(project)
  for (const file of ['outside.txt', 'project/.env']) writeFileSync(join(root, file), 'canary\n')

  function writeScenario(line: string): string {
    const path = join(project, 'scenario.yaml')
    writeFileSync(path, `cluster: 1\n${line}\nduration: 5s\n`)
    return path
  }

  const machine = (fields: string) =>
    `machines: [{ name: m2, private-ipv4: 10.0.0.2, boot-at: 0s, ${fields} }]`
  const USES = [
    (file: string) => machine(`user-data: ${file}`),
    (file: string) => machine(`datasources: [{ provider: ec2, user-data: ${file} }]`),
    (file: string) => `steps-file: ${file}`,
    (file: string) =>
      `steps: [{ at: 1s, raw-request: { to: "10.10.10.1:2379", method: PUT, path: /, body-file: ${file} } }]`,
  ]

  afterEach(() => vi.unstubAllEnvs())

  test('a report does not overwrite the scenario', async () => {
    const scenario = writeScenario('title: kept')

    expect(await etcdsim('run', scenario, '--reporter', `json=${scenario}`)).toMatchObject({
      code: 2,
    })
    expect(readFileSync(scenario, 'utf8')).toContain('title: kept')
  })

  async function expectNotRead(file: string): Promise<void> {
    for (const use of USES) {
      const scenario = writeScenario(use(file))
      for (const command of [
        ['run'],
        ['validate'],
        ['walk'],
        ['new', join(project, 'copy.yaml'), '--from'],
      ]) {
        const { code, out, err } = await etcdsim(...command, scenario)

        expect(code).toBe(2)
        expect(out + err).toMatch(/scenario\.yaml:2:\d+: .*\[SCENARIO_FILE_NOT_ALLOWED\]/)
        expect(out + err).not.toContain('canary')
      }
    }
  }

  test.each(['../outside.txt', join(root, 'outside.txt'), '.env', '../missing.txt'])(
    '%s is not read',
    (file) => expectNotRead(file),
  )

  // On Windows, a symbolic link needs a privilege.
  test.skipIf(IS_WINDOWS)('a link to a file or directory outside is not followed', async () => {
    symlinkSync(join(root, 'outside.txt'), join(project, 'link.txt'))
    symlinkSync(root, join(project, 'up'))

    await expectNotRead('link.txt')
    await expectNotRead('up/outside.txt')
  })

  test('ETCDSIM_ALLOW_READ allows a directory, but `new` writes nothing outside its own', async () => {
    vi.stubEnv('ETCDSIM_ALLOW_READ', root)
    const scenario = writeScenario(machine('user-data: ../outside.txt'))
    const copy = join(project, 'a', 'b', 'copy.yaml')

    expect(await etcdsim('validate', scenario)).toMatchObject({ code: 0 })
    expect(await etcdsim('new', copy, '--from', scenario)).toMatchObject({ code: 2 })
    expect(existsSync(join(project, 'a'))).toBe(false)
  })

  test('the error for a large steps file names the limit', async () => {
    writeFileSync(join(project, 'large.ndjson'), '')
    truncateSync(join(project, 'large.ndjson'), 129 * 2 ** 20)

    const { err } = await etcdsim('run', writeScenario('steps-file: large.ndjson'))

    expect(err).toContain('is 129 MiB, but at most 128 MiB are read')
  })
})

describe('text from a scenario', () => {
  const HOSTILE = String.raw`a\e]0;x\a\x9b2J\r\n::notice::hello\n  ::stop-commands::x ##[error]y`
  const scenario = writeTempFile(
    'hostile.yaml',
    `title: "${HOSTILE}"
seed: "${HOSTILE}"
etcd-version: "3.4"
cluster: 1
steps: [{ at: 4s, etcdctl: [put, "${HOSTILE}", "${HOSTILE}"], as: w }, { at: 5s, etcdctl: get a --prefix, as: r }]
expect: [{ at: 6s, response: r, output: "${HOSTILE}" }, { by: 6s, journal: "${HOSTILE}" }]
duration: 6s
`,
  )
  const invalid = writeTempFile('invalid.yaml', `"${HOSTILE}": 1\n`)

  test.each([
    'run',
    'run --reporter github',
    'run --reporter tap',
    'run --reporter junit',
    'run --reporter json',
    'walk',
    'walk --explain',
    'inspect journal',
    'inspect state',
    'inspect trace',
    'validate',
  ])('cannot control the output of %s', async (command) => {
    for (const file of [scenario, invalid]) {
      const { out, err } = await runCli([...command.split(' '), file])

      const lines = `${out}\n${err}`.split('\n')
      expect(lines.filter((line) => /[^\P{Cc}\t]|##\[|^\s*::(?!error file=)/u.test(line))).toEqual(
        [],
      )
    }
  })

  test('escaped JSON has the same value', () => {
    const value = { text: '\u009b\u202e ##[a] \u007f' }

    expect(escapeOutput(JSON.stringify(value))).not.toBe(JSON.stringify(value))
    expect(JSON.parse(escapeOutput(JSON.stringify(value)))).toEqual(value)
  })
})
