import { expect, test } from 'vitest'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario } from '../../../src/index.ts'

const parse = (text: string) => parseScenario(text, { file: 'c.yaml', read: () => undefined })

const WITH_AUTH = `
cluster: 3
steps:
  - { at: 6s, etcdctl: "user add root:secret" }
  - { at: 7s, etcdctl: user grant-role root root }
  - { at: 8s, etcdctl: auth enable }
  - { at: 9s, put: { key: /a, value: "1" }, as: write }
  - { at: 10s, join: { machine: m4, learner: true, timeout: 9s } }
  - { at: 20s, etcdctl: "get /a --user=root:wrong", as: wrong }
expect: [{ at: 21s, response: wrong, exit-code: 2, output: { contains: authentication failed } }]
duration: 21s`

test('with credentials, steps log in unless they name a user', () => {
  expect(runScenario(parse(`credentials: "root:secret"${WITH_AUTH}`)).failures).toEqual([])
})

test('without them, the write and the join are refused', () => {
  expect(runScenario(parse(WITH_AUTH)).failures).toHaveLength(2)
})

test('a saved scenario keeps its credentials', () => {
  const { yaml } = serializeScenario(parse(`credentials: "root:secret"${WITH_AUTH}`))

  expect(parse(yaml).credentials).toBe('root:secret')
})
