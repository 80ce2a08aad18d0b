import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms } from '../../src/base/time.ts'
import { countedFrom, plan } from './etcd-34-events.ts'
import { type Answer, clusterOf, MACHINES, type MachineName } from './etcd-34-world.ts'

/** A tenth of the sequences with faults; see `etcd-34.test.ts`. */
const RUNS = Math.ceil(Number(process.env.ETCDSIM_PROPERTY_RUNS ?? 5000) / 10)
/** They take as long as they take: nothing in them waits for a clock. */
const UNHURRIED = { timeout: 0 }

test('a member alone and three members answer the same', UNHURRIED, () => {
  fc.assert(
    fc.property(plan, ({ seed, steps }) => {
      const play = (machines: readonly MachineName[]) => {
        const cluster = clusterOf(machines, seed)
        const base = cluster.indexOn('m1')
        return steps.map(({ at, asks, waitMs }) => {
          const via = machines.includes(at) ? at : 'm1'
          const answer = cluster.ask(via, countedFrom(base, asks))
          // The others hear of a commit with the next heartbeat; a plain read is their own.
          cluster.wait(ms(150 + waitMs))
          return comparable(answer, base)
        })
      }

      expect(play(MACHINES)).toEqual(play(['m1']))
    }),
    { numRuns: RUNS },
  )
})

/** An answer with indexes counted from `base`; when keys expire depends on when they were set. */
function comparable(answer: Answer | undefined, base: number): Answer | undefined {
  if (answer === undefined) return undefined
  const less = (digits: string) => String(counted(Number(digits), base))
  const body = answer.body
    .replace(/"(createdIndex|modifiedIndex|index)":(\d+)/g, (_, name, n) => `"${name}":${less(n)}`)
    .replace(/\d{20}/g, (digits) => less(digits).padStart(20, '0'))
    .replace(/\[(\d+) != (\d+)\]/g, (_, one, two) => `[${less(one)} != ${less(two)}]`)
    .replace(/"expiration":"[^"]*"/g, '"expiration":"then"')
    .replace(/"ttl":-?\d+/g, '"ttl":"left"')
  return { ...answer, index: counted(answer.index, base), body }
}

/** Requests that never reached a store are answered with index 0, whatever the store's is. */
const counted = (index: number, base: number) => (index === 0 ? 0 : index - base)
