import { describe, expect, test } from 'vitest'
import { V3_VERSIONS } from '../../../src/base/version.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'

const parse = (text: string) => parseScenario(text, { file: 'member.yaml', read: () => undefined })

describe('the member step', () => {
  test.each(V3_VERSIONS)('removes, adds, updates and promotes on etcd %s', (version) => {
    const run = runScenario(
      parse(`
etcd-version: "${version}"
cluster: 3
steps:
  - { at: 8s, crash: follower, as: old }
  - { at: 9s, member: { remove: old, to: leader } }
  - { at: 10s, member: { add: old, learner: true, to: leader }, as: add }
  - { at: 11s, member: { promote: old, from: leader }, as: promote }
  - { at: 12s, member: { update: old, peer-urls: ["http://10.0.0.9:2380"], to: leader } }
  - { at: 13s, etcdctl: { run: member list, to: leader }, as: list }
expect:
  - { at: 11s, response: add, output: { contains: 'ADVERTISE_PEER_URLS="http://10.10.10.' } }
  - { at: 12s, response: promote, exit-code: 1, output: { contains: in sync with leader } }
  - { at: 14s, response: list, output: { contains: "unstarted, , http://10.0.0.9:2380, , true" } }
duration: 14s`),
    )

    expect(run.failures).toEqual([])
  })

  test.each([
    ['3.5', '--enable-v2', 'member'],
    ['3.5', '--enable-v2=false', 'etcdctl'],
    ['3.6', '--enable-v2', 'etcdctl'],
  ])('on etcd %s with %s is a %s action', (version, flag, kind) => {
    const { steps } = parse(`
etcd-version: "${version}"
cluster: { size: 3, flags: [${flag}] }
steps: [{ at: 8s, member: { remove: m3, from: m1 } }]
duration: 9s`)

    expect(steps[0]?.actions).toMatchObject([{ kind }])
  })
})
