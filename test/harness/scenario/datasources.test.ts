import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { issuesOf, parse, withLines } from './texts.ts'

/** The first machine with these datasources, and with its user-data of the short form or without. */
function withDatasources(lines: readonly string[], shortForm = ', user-data: m.yaml'): string {
  const list = lines.map((line) => `{ ${line} }`).join(', ')
  return withLines().replace(', user-data: m.yaml', `${shortForm}, datasources: [${list}]`)
}

const datasourcesOf = (...lines: readonly string[]) =>
  parse(withDatasources(lines)).machines[0]?.datasources

test('a datasource has a provider, and is there and answers well unless it is said', () => {
  expect(datasourcesOf('provider: config-drive')).toEqual([
    { provider: 'config-drive', userData: null, userDataFile: null },
  ])
})

test('a datasource may be late, never there, answer badly, and recover', () => {
  expect(
    datasourcesOf(
      'provider: gce, user-data: m.yaml, available: 20s, answers: 503, meta-data-answers: unreachable, recovers: 30s',
      'provider: azure, available: never',
      'provider: file, path: /var/lib/site/user-data',
      'provider: proc-cmdline, url: "http://10.10.10.9/m1", answers: 404',
    ),
  ).toEqual([
    {
      provider: 'gce',
      userData: '#cloud-config\n',
      userDataFile: 'm.yaml',
      availableAt: seconds(20),
      answers: 503,
      metaDataAnswers: 'unreachable',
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
      answers: 404,
    },
  ])
})

test('without the short form the only datasources are those of the list', () => {
  const alone = parse(withDatasources(['provider: ec2'], '')).machines[0]

  expect([alone?.provider, alone?.userData, alone?.datasources?.length]).toEqual([
    undefined,
    null,
    1,
  ])
})

test.each([
  ['nothing', []],
  ['an unknown provider', ['provider: ec3']],
  ['no provider', ['user-data: m.yaml']],
  ['an unknown key', ['provider: gce, avaliable: 3s']],
  ['no answer', ['provider: gce, answers: 102']],
  ['another word for an answer', ['provider: gce, answers: refused']],
  ['the datasource of the short form', ['provider: ec2']],
  ['one file twice', ['provider: file', 'provider: file']],
  ['a missing document', ['provider: gce, user-data: n.yaml']],
  ['no time', ['provider: gce, available: later']],
  ['a time after the end', ['provider: gce, answers: 500, available: 61s, recovers: 62s']],
  ['answers of a file', ['provider: file, answers: 404, recovers: 3s']],
  ['addresses of a URL', ['provider: url, meta-data-answers: 404']],
  ['a late command line', ['provider: proc-cmdline, available: 3s']],
  ['nothing to recover from', ['provider: gce, recovers: 3s']],
  ['a relative path', ['provider: file, path: user-data']],
  ['a bad url', ['provider: url, url: "10.10.10.9/m1"']],
])('%s is a mistake in datasources', (_, lines) => {
  expect(issuesOf(withDatasources(lines))).toMatchSnapshot()
})

test('a bare machine has no datasources', () => {
  const text = withLines().replace('bare: true', 'bare: true, datasources: [{ provider: ec2 }]')

  expect(issuesOf(text)).toMatchSnapshot()
})
