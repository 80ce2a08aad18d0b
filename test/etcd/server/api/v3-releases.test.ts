// The client API on both sides of each change between releases. The results of 3.4 and 3.5 were
// measured, unless a test says otherwise; those of 3.6 and 3.7 come from etcd's source.

import { describe, expect, test } from 'vitest'
import { type EtcdVersion, V3_VERSIONS } from '../../../../src/base/version.ts'
import { parseScenario } from '../../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../../src/index.ts'

/** Runs the steps on three members, of which m1 leads from 9 s on. */
function runSteps(version: EtcdVersion, steps: string) {
  const text = `
etcd-version: "${version}"
cluster: 3
duration: 40s
steps:
  - { at: 8s, etcdctl: move-leader $m1 }${steps}`
  return runScenario(parseScenario(text, { file: 'steps.yaml', read: () => undefined }))
}

describe.each(V3_VERSIONS)('etcd %s', (version) => {
  test('a late response to a retried ReadIndex confirms a stale read only on 3.4', () => {
    const run = runSteps(
      version,
      `
  - { at: 9s, etcdctl: { run: put k old, to: m1 } }
  - { at: 10s, delay: { from: m1, to: m2, by: 700ms }, duration: 1s }
  - { at: 10.01s, etcdctl: { run: get k, to: m2 } }
  - { at: 10.1s, delay: { from: m2, to: m1, by: 3.2s } }
  - { at: 10.1s, partition-oneway: { from: m3, to: m1 } }
  - { at: 10.1s, pause: m1, duration: 3.4s }
  - { at: 13.4s, etcdctl: { run: put k new, to: m3 } }
  - { at: 13.55s, etcdctl: { run: get k, to: m1 } }`,
    )

    expect(run.violations.map(({ invariant }) => invariant)).toEqual(
      version === '3.4' ? ['revisions-increase'] : [],
    )
  })
})
