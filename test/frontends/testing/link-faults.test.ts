import { describe, expect, test } from 'vitest'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import type { Step } from '../../../src/index.ts'
import type { LinkFault } from '../../../src/sim/network/link-faults.ts'

const link = { from: '*', to: 'm1' }

/** Each fault, at a strength that delays a request if the fault can. TCP discards a duplicate. */
const FAULTS: { readonly [K in LinkFault['kind']]: NonNullable<Step[K]> } = {
  'partition-oneway': link,
  delay: { ...link, by: '500ms' },
  hold: link,
  'packet-loss': { ...link, rate: '100%' },
  duplicate: { ...link, rate: '100%' },
  reorder: { ...link, rate: '100%', by: '2s' },
}

describe.each(Object.entries(FAULTS))('%s', (kind, fields) => {
  /** Returns whether a write is slow. It needs both members, so it crosses both links. */
  async function isSlow(from: string): Promise<boolean> {
    let elapsedMs = Number.NaN
    await simulate(2, { seed: 1, hosts: ['app'], echo: false, strict: true }, async (world) => {
      await world.apply({ [kind]: { ...fields, from }, duration: '500ms' })
      world.start('app', async () => {
        const startedAt = Date.now()
        await fetch(`${world.url('m1')}/v3/kv/put`, { method: 'POST', body: '{"key":"YQ=="}' })
        elapsedMs = Date.now() - startedAt
      })
      await world.advance('10s')
    })
    return elapsedMs > 200
  }

  test('acts on the packets of a member', async () => {
    expect(await isSlow('m2')).toBe(kind !== 'duplicate')
  })

  test('acts on the packets of an application, or is reported to have had no effect', async () => {
    if (kind === 'duplicate') await expect(isSlow('app')).rejects.toThrow('had no effect')
    else expect(await isSlow('app')).toBe(true)
  })
})
