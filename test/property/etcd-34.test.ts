import fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkV2Linearizability } from '../../src/analysis/linearizability/v2-checker.ts'
import { ms } from '../../src/base/time.ts'
import { propertyRuns } from '../support/long-suite.ts'
import { faultSchedule, resolveIndexes } from './etcd-34-arbitraries.ts'
import { forkCluster, MACHINES, type SmallCluster } from './etcd-34-cluster.ts'

/**
 * Number of fault schedules. For a long search, set `ETCDSIM_PROPERTY_SCALE=200` and an
 * `ETCDSIM_PROPERTY_SEED`. fast-check prints the seed and path of any counterexample.
 */
const RUNS = propertyRuns(5000)
/** The duration depends on RUNS, and the test never waits for real time. */
const NO_TIMEOUT = { timeout: 0 }

type FaultSchedule = typeof faultSchedule extends fc.Arbitrary<infer T> ? T : never

function runSchedule(cluster: SmallCluster, { steps }: FaultSchedule): void {
  const base = cluster.storeIndex('m1')
  for (const { step, waitMs } of steps) {
    if ('request' in step) cluster.send(step.at, resolveIndexes(base, step.request))
    else if (step.action.kind === 'restart') cluster.restart(step.at)
    else cluster.apply(step.action)
    cluster.wait(ms(waitMs))
  }
}

test(
  'invariants hold and the v2 history is linearizable under any fault schedule',
  NO_TIMEOUT,
  () => {
    fc.assert(
      fc.property(faultSchedule, (schedule) => {
        const cluster = forkCluster(MACHINES, schedule.seed)
        runSchedule(cluster, schedule)

        const hasConverged = cluster.heal()
        const stores = cluster.readStores()

        expect(hasConverged).toBe(true)
        expect(cluster.violations).toEqual([])
        expect(stores.map((store) => store?.status)).toEqual([200, 200, 200])
        expect(checkV2Linearizability(cluster.history)).toMatchObject({ kind: 'linearizable' })
      }),
      { numRuns: RUNS },
    )
  },
)
