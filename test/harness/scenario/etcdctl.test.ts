import { expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { shellSplit } from '../../../src/etcd/etcdctl/shell-split.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'

const OPTIONS = { file: 'a.yaml', read: () => undefined }

const scenarioText = (steps: string, etcdVersion = '3.4', expectations = '[]') => `title: a
etcd-version: "${etcdVersion}"
seed: 1
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, flags: [--listen-peer-urls, &p "http://10.0.0.1:2380", --initial-advertise-peer-urls, *p, --initial-cluster, "default=http://10.0.0.1:2380", --listen-client-urls, &c "http://10.0.0.1:2379", --advertise-client-urls, *c] } }
${steps}
expect: ${expectations}
duration: 20s
`

function collectIssues(text: string): readonly string[] {
  try {
    parseScenario(text, OPTIONS)
    return []
  } catch (error) {
    if (error instanceof SimError) return error.message.split('\n')
    throw error
  }
}

test('reports each invalid command with its location and a hint', () => {
  const steps = [
    'putt /a 1',
    'lease grand 10',
    'put /a 1 --prefx',
    'get /a -w json',
    "put /a 'b",
    'put /a 1 --lease=$worker',
    'get /a --limit',
    'watch /a -- echo',
  ].map((line) => `  - { at: 1s, etcdctl: ${JSON.stringify(line)} }`)

  expect(collectIssues(scenarioText(steps.join('\n')))).toMatchInlineSnapshot(`
    [
      "a.yaml:8:24: Unknown or unsupported etcdctl command "putt". Did you mean "put"? Use one of put, get, del, watch, compaction, txn, lease grant, lease revoke, lease timetolive, lease list, lease keep-alive, member list, member add, member remove, member update, member promote, endpoint health, endpoint status, endpoint hashkv, defrag, alarm list, alarm disarm, move-leader, lock, elect, auth enable, auth disable, auth status, user add, user delete, user get, user list, user passwd, user grant-role, user revoke-role, role add, role delete, role get, role list, role grant-permission, role revoke-permission, snapshot save, snapshot restore, snapshot status, downgrade validate, downgrade enable, downgrade cancel. [SCENARIO_UNKNOWN_COMMAND]",
      "a.yaml:9:24: Unknown or unsupported etcdctl command "lease grand". Did you mean "lease grant"? Use one of lease grant, lease revoke, lease timetolive, lease list, lease keep-alive. [SCENARIO_UNKNOWN_COMMAND]",
      "a.yaml:10:24: Unknown or unsupported flag --prefx for "etcdctl put". Use one of --ignore-lease, --ignore-value, --lease, --prev-kv, --cacert, --cert, --command-timeout, --endpoints, --hex, --insecure-skip-tls-verify, --insecure-transport, --key, --password, --user, --write-out. Put \`--\` before a value that starts with a dash. [SCENARIO_UNKNOWN_FLAG]",
      "a.yaml:11:24: Unsupported etcdctl output format "json". Remove -w to use the simple format. The JSON gateway has the same data, at paths such as /v3/kv/range, /v3/cluster/member/list and /v3/maintenance/status. For example, curl: { method: POST, url: "http://leader:2379/v3/kv/range", body: '{"key": "Zm9v"}' }. [SCENARIO_UNSUPPORTED_FORMAT]",
      "a.yaml:12:24: Unclosed quote in "put /a 'b". Close it, or write the arguments as a list: \`[put, /a, "it's 1"]\`. [SCENARIO_UNCLOSED_QUOTE]",
      "a.yaml:13:24: "$worker" refers to neither a machine nor a step that grants a lease or runs "member add". Use one of m1, leader, follower. A machine stands for its member ID. A step stands for its lease (lease grant, lock, elect, or put with "ttl") or for the member that it has added. [SCENARIO_UNKNOWN_ID]",
      "a.yaml:14:24: The flag --limit requires a value. Write \`--limit=...\`. [SCENARIO_EMPTY_FLAG]",
      "a.yaml:15:24: "etcdctl watch" runs the words after "--" as a program, which is not simulated. Remove "--" and the program. [SCENARIO_WATCH_PROGRAM]",
    ]
  `)
})

test('rejects etcdctl steps with etcd 0.4', () => {
  const issues = collectIssues(scenarioText('  - { at: 1s, etcdctl: put /a 1 }', '0.4'))

  expect(issues.join()).toContain('SCENARIO_NO_V3_API')
})

test('accepts a command as a string, list or mapping, and checks its output and exit code', () => {
  const steps = `  - { at: 5s, etcdctl: lease grant 60, as: mine }
  - { at: 6s, etcdctl: [put, /a, "two words", --lease=$mine], as: put }
  - { at: 7s, etcdctl: { run: get /a, from: m1, timeout: 2s }, as: get }
  - { at: 8s, etcdctl: get /b, as: nothing }`
  const expectations = `
  - { at: 7s, response: put, exit-code: 0, output: OK }
  - { at: 8s, response: get, output: "/a\\ntwo words\\n" }
  - { at: 9s, response: nothing, exit-code: 0, output: "" }
  - { at: 9s, response: get }
  - { at: 9s, response: get, exit-code: 1 }`
  const run = runScenario(parseScenario(scenarioText(steps, '3.4', expectations), OPTIONS))

  expect(run.expectations.map(({ holds }) => holds)).toEqual([true, true, true, true, false])
  expect(run.expectations.at(-1)?.actual).toContain('"get" exited with code 0 at')
})

test.each([
  ['put /a 1', ['put', '/a', '1']],
  [`put "a b" 'c "d"' e\\ f`, ['put', 'a b', 'c "d"', 'e f']],
  [`put '' x"y"z`, ['put', '', 'xyz']],
  ['"x\\ny" x\\ny', ['x\\ny', 'xny']],
  ['"\\$\\"\\\\" a\\\nb', ['$"\\', 'ab']],
  ['  ', []],
  ['put "a', undefined],
])('splits arguments like a shell: %s', (text, args) => {
  expect(shellSplit(text)).toEqual(args)
})
