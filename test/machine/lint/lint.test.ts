import { readdirSync, readFileSync } from 'node:fs'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatIssue } from '../../../src/base/errors.ts'
import { parseCloudConfig } from '../../../src/machine/cloudinit/cloud-config.ts'
import { DATASOURCES } from '../../../src/machine/cloudinit/datasource.ts'
import { lintUserData } from '../../../src/machine/lint/lint.ts'
import { decodeUserData, type Vector } from '../../conformance/cloud-config/vector.ts'
import { longTest } from '../../support/long-suite.ts'
import { mutatedCloudConfig } from '../cloudinit/arbitrary-document.ts'
import { EXAMPLE_CLOUD_CONFIG } from '../cloudinit/example-config.ts'

const VECTORS = new URL('../../fixtures/cloud-config/', import.meta.url)

const lint = (text: string): string[] =>
  lintUserData('user-data', text).map((issue) => `${issue.severity} ${formatIssue(issue)}`)

test('finds no issues in the example cloud-config', () => {
  expect(lint(EXAMPLE_CLOUD_CONFIG)).toEqual([])
})

test('rejects a long invalid reboot window without backtracking', () => {
  const lintWindow = (length: string) =>
    lint(`#cloud-config\ncoreos:\n  locksmith:\n    window_length: ${length}\n`).join()

  expect(lintWindow('1h30min')).not.toContain('CLOUD_CONFIG_INVALID_VALUE')
  expect(lintWindow(`1${'h'.repeat(100)}X`)).toContain('CLOUD_CONFIG_INVALID_VALUE')
})

longTest('matches the golden output for every recorded document', async () => {
  const report = readdirSync(VECTORS)
    .filter((file) => file.endsWith('.json'))
    .sort()
    .flatMap((file) => {
      const vector = JSON.parse(readFileSync(new URL(file, VECTORS), 'utf8')) as Vector
      return [`# ${vector.name}`, ...lint(decodeUserData(vector))]
    })

  await expect(`${report.join('\n')}\n`).toMatchFileSnapshot('../../golden/lint.txt')
})

test('reports all YAML errors and the issues after them in one run', () => {
  const broken = EXAMPLE_CLOUD_CONFIG.replace('  etcd:', '\tetcd:')
    .replace('peer-addr: $private', 'peer-addr $private')
    .replace('command: start', 'comand: start')

  expect(
    lint(broken).map((line) => line.replace(/^(\S+) user-data:(\d+).*\[(.*)\]$/, '$2 $1 $3')),
  ).toMatchInlineSnapshot(`
    [
      "4 error CLOUD_CONFIG_TAB",
      "9 error CLOUD_CONFIG_COLON",
      "12 warning CLOUD_CONFIG_UNKNOWN_KEY",
    ]
  `)
})

test.each([
  [
    'write_files:\n  - path: /a\n    content: |\n      one\n     two\n     three\n',
    ['6:6 CLOUD_CONFIG_INDENTATION'],
  ],
  ['ssh_authorized_keys: [a:b]\n', ['2:23 CLOUD_CONFIG_COLON']],
  ['hostname: {{ name }}\n', ['2:1 CLOUD_CONFIG_WRONG_TYPE']],
])('reports a single issue for %j: %j', (text, expected) => {
  const issues = lintUserData('user-data', `#cloud-config\n${text}`)

  expect(issues.map(({ line, column, code }) => `${line}:${column} ${code}`)).toEqual(expected)
})

test.each([
  ['bind-addr: 0.0.0.0', ''],
  ['peer-bind-addr: :7001', 'INVALID_ADDRESS'],
  ['addr: 127.0.0.1:4001', ''],
  ['addr: http://10.0.0.1:4001', 'INVALID_ADDRESS'],
  ['peer-addr: $private_ipv4', 'INVALID_ADDRESS'],
])('checks only the syntax of an address: %s', (line, code) => {
  const text = EXAMPLE_CLOUD_CONFIG.replace('  units:', `    ${line}\n  units:`)

  const codes = lintUserData('user-data', text).map((issue) => issue.code)

  expect(codes.filter((found) => found.includes('ADDRESS')).join()).toBe(
    code === '' ? '' : `CLOUD_CONFIG_${code}`,
  )
})

test('a misspelled key comes with its correction as data', () => {
  expect(lintUserData('user-data', '#cloud-config\nhostnam: m1\n')).toMatchObject([
    { code: 'CLOUD_CONFIG_UNKNOWN_KEY', data: { key: 'hostnam', suggestion: 'hostname' } },
  ])
})

test('lints Ignition JSON with the same rules as Butane', () => {
  const json = '{"ignition":{"version":"3.3.0"},\n"systemd":{"units":[{"name":"a","oops":1}]}}'

  expect(
    lint(json).map((line) => line.replace(/^(\S+) user-data:(\S+): .*\[(.*)\]$/, '$2 $3')),
  ).toEqual(['2:29 IGNITION_UNIT_SUFFIX', '2:33 IGNITION_UNKNOWN_KEY'])
  expect(lint(json.slice(0, -1))[0]).toContain('unexpected end of JSON input')
})

test('warns about each address variable if the datasource supplies no addresses', () => {
  const datasource = DATASOURCES.get('config-drive')

  const codes = lintUserData(
    'user-data',
    EXAMPLE_CLOUD_CONFIG,
    datasource === undefined ? {} : { datasource },
  ).map((issue) => `${issue.line} ${issue.code}`)

  expect(codes).toEqual(['8 CLOUD_CONFIG_EMPTY_ADDRESS', '9 CLOUD_CONFIG_EMPTY_ADDRESS'])
})

longTest(
  'reports an error for every rejected document, with issues in order and within the text',
  () => {
    fc.assert(
      fc.property(mutatedCloudConfig, (text) => {
        const issues = lintUserData('user-data', text)

        const isRejected =
          text.startsWith('#cloud-config\n') && parseCloudConfig(text).kind === 'failed'
        if (isRejected) expect(issues.some(({ severity }) => severity === 'error')).toBe(true)
        const lines = issues.map((issue) => issue.line ?? 0)
        expect(lines).toEqual([...lines].sort((a, b) => a - b))
        expect(Math.max(0, ...lines)).toBeLessThanOrEqual(text.split('\n').length)
      }),
    )
  },
)
