import fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkV2Linearizability } from '../../src/analysis/linearizability/v2-checker.ts'
import { ms } from '../../src/base/time.ts'
import { countedFrom, storm } from './etcd-34-events.ts'
import { clusterOf, MACHINES, type SmallCluster } from './etcd-34-world.ts'

/**
 * Sequences with faults; `ETCDSIM_PROPERTY_RUNS=1000000` goes on a long hunt, best together with an
 * `ETCDSIM_PROPERTY_SEED`. fast-check tells seed and path of what it finds.
 */
const RUNS = Number(process.env.ETCDSIM_PROPERTY_RUNS ?? 5000)
/** They take as long as they take: nothing in them waits for a clock. */
const UNHURRIED = { timeout: 0 }

type Storm = typeof storm extends fc.Arbitrary<infer T> ? T : never

/** Lets everything happen to a cluster. */
function befall(cluster: SmallCluster, { happenings }: Storm): void {
  const base = cluster.indexOn('m1')
  for (const { what, waitMs } of happenings) {
    if ('asks' in what) cluster.send(what.at, countedFrom(base, what.asks))
    else if (what.does.kind === 'restart') cluster.restart(what.at)
    else cluster.do(what.does)
    cluster.wait(ms(waitMs))
  }
}

test(
  'no fault breaks an invariant, and all answers could come from one key space',
  UNHURRIED,
  () => {
    fc.assert(
      fc.property(storm, (happenings) => {
        const cluster = clusterOf(MACHINES, happenings.seed)
        befall(cluster, happenings)

        const isWhole = cluster.heal()
        const stores = cluster.stores()

        expect(isWhole).toBe(true)
        expect(cluster.violations).toEqual([])
        expect(stores.map((store) => store?.status)).toEqual([200, 200, 200])
        expect(checkV2Linearizability(cluster.history)).toMatchObject({ kind: 'linearizable' })
      }),
      { numRuns: RUNS },
    )
  },
)
