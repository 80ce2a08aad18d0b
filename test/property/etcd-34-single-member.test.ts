import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms } from '../../src/base/time.ts'
import { propertyRuns } from '../support/long-suite.ts'
import { requestSequence, resolveIndexes } from './etcd-34-arbitraries.ts'
import { forkCluster, MACHINES, type MachineName, type V2Response } from './etcd-34-cluster.ts'

/** One tenth of the number of runs in `etcd-34.test.ts`. */
const RUNS = propertyRuns(500)
/** The duration depends on RUNS, and the test never waits for real time. */
const NO_TIMEOUT = { timeout: 0 }

test(
  'a single-member cluster and a three-member cluster return the same responses',
  NO_TIMEOUT,
  () => {
    fc.assert(
      fc.property(requestSequence, ({ seed, steps }) => {
        const runOn = (machines: readonly MachineName[]) => {
          const cluster = forkCluster(machines, seed)
          const base = cluster.storeIndex('m1')
          return steps.map(({ at, request, waitMs }) => {
            const target = machines.includes(at) ? at : 'm1'
            const response = cluster.request(target, resolveIndexes(base, request))
            // Non-quorum reads are served locally, so wait for a heartbeat to carry the commit index
            // to the followers.
            cluster.wait(ms(150 + waitMs))
            return normalizeResponse(response, base)
          })
        }

        expect(runOn(MACHINES)).toEqual(runOn(['m1']))
      }),
      { numRuns: RUNS },
    )
  },
)

/**
 * Makes indexes relative to `base` and masks expiration times, which depend on when a key was set.
 */
function normalizeResponse(response: V2Response | undefined, base: number): V2Response | undefined {
  if (response === undefined) return undefined
  const rebase = (digits: string) => String(relativeIndex(Number(digits), base))
  const body = response.body
    .replace(
      /"(createdIndex|modifiedIndex|index)":(\d+)/g,
      (_, name, n) => `"${name}":${rebase(n)}`,
    )
    .replace(/\d{20}/g, (digits) => rebase(digits).padStart(20, '0'))
    .replace(
      /\[(\d+) != (\d+)\]/g,
      (_, expected, actual) => `[${rebase(expected)} != ${rebase(actual)}]`,
    )
    .replace(/"expiration":"[^"]*"/g, '"expiration":"then"')
    .replace(/"ttl":-?\d+/g, '"ttl":"left"')
  return { ...response, index: relativeIndex(response.index, base), body }
}

/** A request that never reaches the store reports index 0, which is not relative to `base`. */
const relativeIndex = (index: number, base: number) => (index === 0 ? 0 : index - base)
