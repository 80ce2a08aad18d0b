import { readdirSync, readFileSync } from 'node:fs'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatIssue } from '../../../src/base/errors.ts'
import { parseCloudConfig } from '../../../src/machine/cloudinit/cloud-config.ts'
import { DATASOURCES } from '../../../src/machine/cloudinit/datasource.ts'
import { lintUserData } from '../../../src/machine/lint/lint.ts'
import { inputOf, type Vector } from '../../conformance/cloud-config/vector.ts'
import { mutatedSeed } from '../cloudinit/arbitrary-document.ts'
import { SEED } from '../cloudinit/seed.ts'

const VECTORS = new URL('../../fixtures/cloud-config/', import.meta.url)

const said = (text: string): string[] =>
  lintUserData('user-data', text).map((issue) => `${issue.severity} ${formatIssue(issue)}`)

test('the document of the seed, its token filled in, has nothing to be said about', () => {
  expect(said(SEED)).toEqual([])
})

test('what is found in every recorded document reads like this', async () => {
  const told = readdirSync(VECTORS)
    .filter((file) => file.endsWith('.json'))
    .sort()
    .flatMap((file) => {
      const vector = JSON.parse(readFileSync(new URL(file, VECTORS), 'utf8')) as Vector
      return [`# ${vector.name}`, ...said(inputOf(vector))]
    })

  await expect(`${told.join('\n')}\n`).toMatchFileSnapshot('../../golden/lint.txt')
})

test('every mistake of the YAML is found in one go, and those of the content behind them', () => {
  const broken = SEED.replace('  etcd:', '\tetcd:')
    .replace('peer-addr: $private', 'peer-addr $private')
    .replace('command: start', 'comand: start')

  expect(
    said(broken).map((line) => line.replace(/^(\S+) user-data:(\d+).*\[(.*)\]$/, '$2 $1 $3')),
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
])('%j is told in one go: %j', (text, expected) => {
  const issues = lintUserData('user-data', `#cloud-config\n${text}`)

  expect(issues.map(({ line, column, code }) => `${line}:${column} ${code}`)).toEqual(expected)
})

test.each([
  ['bind-addr: 0.0.0.0', ''],
  ['peer-bind-addr: :7001', 'ADDRESS_WITHOUT_HOST'],
  ['addr: 127.0.0.1:4001', 'LOOPBACK_ADDRESS'],
  ['peer-addr: 0.0.0.0:7001', 'LOOPBACK_ADDRESS'],
  ['peer-addr:', 'LOOPBACK_ADDRESS'],
])('etcd listens where it likes, and must be found from elsewhere: %s', (line, code) => {
  const text = SEED.replace('  units:', `    ${line}\n  units:`)

  const codes = lintUserData('user-data', text).map((issue) => issue.code)

  expect(codes.filter((found) => found.includes('ADDRESS')).join()).toBe(
    code === '' ? '' : `CLOUD_CONFIG_${code}`,
  )
})

test('the JSON of Ignition is looked through like the document it is made of', () => {
  const json = '{"ignition":{"version":"3.3.0"},\n"systemd":{"units":[{"name":"a","oops":1}]}}'

  expect(
    said(json).map((line) => line.replace(/^(\S+) user-data:(\S+): .*\[(.*)\]$/, '$2 $3')),
  ).toEqual(['2:29 IGNITION_UNIT_SUFFIX', '2:33 IGNITION_UNKNOWN_KEY'])
  expect(said(json.slice(0, -1))[0]).toContain('unexpected end of JSON input')
})

test('a datasource that knows no addresses leaves the variables empty, and each is told', () => {
  const datasource = DATASOURCES.get('config-drive')

  const codes = lintUserData('user-data', SEED, datasource === undefined ? {} : { datasource }).map(
    (issue) => `${issue.line} ${issue.code}`,
  )

  expect(codes).toEqual(['8 CLOUD_CONFIG_EMPTY_ADDRESS', '9 CLOUD_CONFIG_EMPTY_ADDRESS'])
})

test('a document is told to be rejected exactly when it is, findings come in order, within the text', () => {
  fc.assert(
    fc.property(mutatedSeed, (text) => {
      const issues = lintUserData('user-data', text)

      const isRejected =
        text.startsWith('#cloud-config\n') && parseCloudConfig(text).kind === 'failed'
      if (isRejected) expect(issues.some(({ severity }) => severity === 'error')).toBe(true)
      const lines = issues.map((issue) => issue.line ?? 0)
      expect(lines).toEqual([...lines].sort((a, b) => a - b))
      expect(Math.max(0, ...lines)).toBeLessThanOrEqual(text.split('\n').length)
    }),
  )
})
