import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { formatParseErrors, parse, withLines } from './scenario-texts.ts'

/**
 * Returns a scenario whose first machine has these datasources, in addition to the `shortForm`
 * keys.
 */
function withDatasources(lines: readonly string[], shortForm = ', user-data: m.yaml'): string {
  const list = lines.map((line) => `{ ${line} }`).join(', ')
  return withLines().replace(', user-data: m.yaml', `${shortForm}, datasources: [${list}]`)
}

const parseDatasources = (...lines: readonly string[]) =>
  parse(withDatasources(lines)).machines[0]?.datasources

test('a datasource needs only a provider', () => {
  expect(parseDatasources('provider: config-drive')).toEqual([
    { provider: 'config-drive', userData: null, userDataFile: null },
  ])
})

test('parses availability, failure statuses and recovery times', () => {
  expect(
    parseDatasources(
      'provider: gce, user-data: m.yaml, available: 20s, status: 503, metadata-status: unreachable, recovers-at: 30s',
      'provider: azure, available: never',
      'provider: file, path: /var/lib/site/user-data',
      'provider: proc-cmdline, url: "http://10.10.10.9/m1", status: 404',
    ),
  ).toEqual([
    {
      provider: 'gce',
      userData: '#cloud-config\n',
      userDataFile: 'm.yaml',
      availableAt: seconds(20),
      status: 503,
      metadataStatus: 'unreachable',
      recoversAt: seconds(30),
    },
    { provider: 'azure', userData: null, userDataFile: null, availableAt: null },
    {
      provider: 'file',
      userData: null,
      userDataFile: null,
      path: '/var/lib/site/user-data',
    },
    {
      provider: 'proc-cmdline',
      userData: null,
      userDataFile: null,
      url: 'http://10.10.10.9/m1',
      status: 404,
    },
  ])
})

test('a machine without provider and user-data has only the listed datasources', () => {
  const machine = parse(withDatasources(['provider: ec2'], '')).machines[0]

  expect([machine?.provider, machine?.userData, machine?.datasources?.length]).toEqual([
    undefined,
    null,
    1,
  ])
})

test.each([
  ['an empty list', []],
  ['an unknown provider', ['provider: ec3']],
  ['no provider', ['user-data: m.yaml']],
  ['an unknown key', ['provider: gce, avaliable: 3s']],
  ['an informational status', ['provider: gce, status: 102']],
  ['a status that is not a number', ['provider: gce, status: refused']],
  ['a duplicate of the default provider', ['provider: ec2']],
  ['the same file twice', ['provider: file', 'provider: file']],
  ['a missing user-data file', ['provider: gce, user-data: n.yaml']],
  ['an invalid time', ['provider: gce, available: later']],
  ['a time after the end', ['provider: gce, status: 500, available: 61s, recovers-at: 62s']],
  ['a status on a file datasource', ['provider: file, status: 404, recovers-at: 3s']],
  ['a metadata status on a URL datasource', ['provider: url, metadata-status: 404']],
  ['an availability time on proc-cmdline', ['provider: proc-cmdline, available: 3s']],
  ['recovery without a failure', ['provider: gce, recovers-at: 3s']],
  ['a relative path', ['provider: file, path: user-data']],
  ['a bad url', ['provider: url, url: "10.10.10.9/m1"']],
])('rejects %s', (_, lines) => {
  expect(formatParseErrors(withDatasources(lines))).toMatchSnapshot()
})

test('rejects datasources on a bare machine', () => {
  const text = withLines().replace('bare: true', 'bare: true, datasources: [{ provider: ec2 }]')

  expect(formatParseErrors(text)).toMatchSnapshot()
})
