import { expect, test } from 'vitest'
import { FAULT_KINDS } from '../../src/search/faults/catalogue.ts'
import { sampleCases } from '../support/long-suite.ts'
import { findCase } from './subjects.ts'

/** Has a target for most kinds: a discovery service, snapshots, a leased key, a watch and a user. */
const SCENARIO = `etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery, flags: [--snapshot-count=5] }
steps:
  - { at: 6s, etcdctl: lease grant 60, as: l }
  - { at: 6.5s, etcdctl: put /jobs/a 1 --lease=$l }
  - { at: 7s, etcdctl: user add root:secret }
  - { at: 7.5s, etcdctl: auth enable }
  - { at: 8s, etcdctl: watch k --user=root:secret }
  - { at: 9s, etcdctl: put k 1 --user=root:secret }
  - { at: 10s, etcdctl: put k 2 --user=root:secret }
  - { at: 10.5s, etcdctl: auth disable --user=root:secret }
duration: 15s
`

const VARIANTS: Readonly<Record<string, string>> = {
  dns: SCENARIO.replace('discovery', 'dns'),
  'expire discovery-history': SCENARIO.replace('3.5', '3.6'),
  // Under auth, the operator needs a login to add the member again.
  'replace-member': `${SCENARIO}credentials: root:secret`,
}

test.each(sampleCases(FAULT_KINDS, ['delay', 'pause']))('%s takes effect in a scenario', (kind) => {
  const { faults, run } = findCase(
    VARIANTS[kind] ?? SCENARIO,
    { faults: { kinds: [kind], max: 1 } },
    (result) =>
      result.failsWithoutFaults || Boolean(result.run.evidence?.faults.generated.effective),
  )

  expect(run.verdict).not.toMatchObject({ kind: 'failed' })
  expect(faults.flatMap(Object.keys)).toContain(kind.split(' ')[0])
})
