import { describe, expect, test } from 'vitest'
import { V3_VERSIONS } from '../../../src/base/version.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'
import { sampleCases } from '../../support/long-suite.ts'

const parse = (text: string) => parseScenario(text, { file: 'member.yaml', read: () => undefined })

describe('a machine in place of a member ID', () => {
  test.each(sampleCases(V3_VERSIONS))(
    'removes, adds, updates and promotes on etcd %s',
    (version) => {
      // Until 3.5, `member update` clears the learner flag.
      const staysLearner = version !== '3.4' && version !== '3.5'
      const run = runScenario(
        parse(`
etcd-version: "${version}"
cluster: 3
steps:
  - { at: 8s, crash: follower, as: old }
  - { at: 9s, etcdctl: { run: member remove $old, to: leader } }
  - { at: 10s, etcdctl: { run: "member add old --peer-urls=http://old:2380 --learner", to: leader }, as: add }
  - { at: 11s, etcdctl: { run: member promote $old, from: leader }, as: promote }
  - { at: 12s, etcdctl: { run: "member update $old --peer-urls=http://10.0.0.9:2380", to: leader } }
  - { at: 13s, etcdctl: { run: member list, to: leader }, as: list }
expect:
  - { at: 11s, response: add, output: { contains: 'ADVERTISE_PEER_URLS="http://10.10.10.' } }
  - { at: 12s, response: promote, exit-code: 1, output: { contains: in sync with leader } }
  - { at: 14s, response: list, output: { contains: "unstarted, , http://10.0.0.9:2380, , ${staysLearner}" } }
duration: 14s`),
      )

      expect(run.failures).toEqual([])
    },
  )

  test('works in a URL of the v2 members API', () => {
    const run = runScenario(
      parse(`
etcd-version: "3.5"
cluster: { size: 3, flags: [--enable-v2] }
steps:
  - { at: 8s, crash: follower, as: old }
  - { at: 9s, curl: { method: DELETE, url: "http://leader:2379/v2/members/$old" }, as: listed }
  - { at: 10s, curl: { method: DELETE, url: "http://leader:2379/v2/members/$old" }, as: unlisted }
expect:
  - { at: 11s, response: listed, status: 204 }
  - { at: 11s, response: unlisted, status: 404 }
  - { at: 11s, members: [leader, follower] }
duration: 11s`),
    )

    expect(run.failures).toEqual([])
  })
})
