import { expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { readTyped } from '../../../src/harness/scenario/shell-command.ts'
import { loadScenario } from '../../../src/node.ts'

const read = (story: string, line: string) =>
  readTyped({ line, machine: 'm1', id: 'typed' }, loadScenario(`scenarios/${story}.yaml`))

function codeOf(story: string, line: string): string | undefined {
  try {
    read(story, line)
    return undefined
  } catch (thrown) {
    return thrown instanceof SimError ? thrown.issues[0]?.code : String(thrown)
  }
}

test('curl is understood as people call it', () => {
  const url = 'http://127.0.0.1:4001/v2/keys/color'
  const put = { kind: 'request', id: 'typed', via: 'm1', method: 'PUT', url, body: 'value=a b' }

  expect(read('new-cluster', `curl -sL ${url} -XPUT -d value="a b"`)).toMatchObject([put])
  expect(read('new-cluster', `curl -X PUT --data 'value=a b' ${url}`)).toMatchObject([put])
  expect(read('new-cluster', 'curl 127.0.0.1:4001/version')).toMatchObject([
    { method: 'GET', url: 'http://127.0.0.1:4001/version', redirects: 0 },
  ])
})

test('etcdctl is typed on its machine', () => {
  expect(read('database-full', 'etcdctl put color "light blue"')).toMatchObject([
    { kind: 'etcdctl', id: 'typed', via: 'm1', args: ['put', 'color', 'light blue'] },
  ])
})

test.each([
  ['new-cluster', 'rm -rf /', 'COMMAND_UNKNOWN'],
  ['new-cluster', 'curl', 'COMMAND_WITHOUT_URL'],
  ['new-cluster', 'curl --proxy x y', 'COMMAND_UNKNOWN_FLAG'],
  ['new-cluster', 'etcdctl put a b', 'COMMAND_UNKNOWN'],
  ['database-full', 'etcdctl', 'COMMAND_UNKNOWN'],
  ['database-full', 'etcdctl put "a', 'SCENARIO_OPEN_QUOTE'],
  ['database-full', 'etcdctl pat a b', 'SCENARIO_UNKNOWN_COMMAND'],
])('%s: `%s` is refused with %s', (story, line, code) => {
  expect(codeOf(story, line)).toBe(code)
})
