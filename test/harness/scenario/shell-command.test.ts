import { expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { builtinPath } from '../../../src/harness/files/package.ts'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import { shellCommandToStep } from '../../../src/harness/scenario/shell-command.ts'
import { loadScenario } from '../../../src/node.ts'
import { sampleCases } from '../../support/long-suite.ts'

function read(scenarioName: string, line: string) {
  const scenario = loadScenario(builtinPath(scenarioName))
  const step = shellCommandToStep({ line, machine: 'm1', etcdVersion: scenario.etcdVersion })
  return parseSteps({ ...step, as: 'typed' }, { scenario }).flatMap(({ actions }) => actions)
}

function getErrorCode(scenarioName: string, line: string): string | undefined {
  try {
    read(scenarioName, line)
    return undefined
  } catch (error) {
    return error instanceof SimError ? error.issues[0]?.code : String(error)
  }
}

test('parses common curl invocations', () => {
  const url = 'http://127.0.0.1:4001/v2/keys/color'
  const put = { kind: 'request', id: 'typed', from: 'm1', method: 'PUT', url, body: 'value=a b' }

  expect(read('new-cluster', `curl -sL ${url} -XPUT -d value="a b"`)).toMatchObject([put])
  expect(read('new-cluster', `curl -X PUT --data 'value=a b' ${url}`)).toMatchObject([put])
  expect(read('new-cluster', 'curl 127.0.0.1:4001/version')).toMatchObject([
    { method: 'GET', url: 'http://127.0.0.1:4001/version', redirects: 0 },
  ])
})

test('runs etcdctl on the given machine', () => {
  expect(read('database-full', 'etcdctl put color "light blue"')).toMatchObject([
    { kind: 'etcdctl', id: 'typed', from: 'm1', args: ['put', 'color', 'light blue'] },
  ])
})

test.each(
  sampleCases([
    ['new-cluster', 'rm -rf /', 'COMMAND_UNKNOWN'],
    ['new-cluster', 'curl', 'COMMAND_WITHOUT_URL'],
    ['new-cluster', 'curl --proxy x y', 'COMMAND_UNKNOWN_FLAG'],
    ['new-cluster', 'etcdctl put a b', 'COMMAND_UNKNOWN'],
    ['database-full', 'etcdctl', 'COMMAND_UNKNOWN'],
    ['database-full', 'etcdctl put "a', 'SCENARIO_UNCLOSED_QUOTE'],
    ['database-full', 'etcdctl pat a b', 'SCENARIO_UNKNOWN_COMMAND'],
  ]),
)('%s: rejects `%s` with %s', (scenarioName, line, code) => {
  expect(getErrorCode(scenarioName, line)).toBe(code)
})
