import { Etcd3 } from 'etcd3'
import { expect } from 'vitest'
import type { World } from '../../../../src/frontends/testing/testing.ts'
import { seconds } from '../../../../src/index.ts'
import type { elect } from './elect.ts'
import type { followKey } from './settings.ts'
import type { sell } from './stock.ts'
import type { draw } from './tickets.ts'

/** Of a node in an answer; undefined when there is none. */
export function valueIn(body: string): string | undefined {
  const { node } = JSON.parse(body) as { node?: { value?: string } }
  return node?.value
}

/** There are never two who think that they lead. */
export const oneLeads = (campaign: typeof elect) => async (world: World) => {
  const leading = new Set<string>()
  await world.live((me, { signal }) => {
    // A machine without power thinks nothing.
    signal.addEventListener('abort', () => leading.delete(me))
    return campaign(world.url(me), me, {
      leads: () => world.check(() => expect([...leading.add(me)]).toHaveLength(1)),
      resigns: () => leading.delete(me),
    })
  })
}

/** What was sold is missing in the stock. */
export const stockIsRight = (seller: typeof sell) => async (world: World) => {
  world.ask({ put: { key: '/stock', value: '100', via: 'leader' } })
  let sold = 0
  await world.live(async (me) => {
    for (let deal = 0; deal < 3; deal += 1) if (await seller(world.url(me), me)) sold += 1
  })
  world.settle()
  const { body } = world.ask({ get: { key: '/stock', via: 'm1', quorum: true } })
  expect(Number(valueIn(body) ?? 100)).toBeLessThanOrEqual(100 - sold)
}

/** No two tickets have one number. */
export const ticketsDiffer = (drawOne: typeof draw) => async (world: World) => {
  const drawn: number[] = []
  await world.live(async (me) => {
    const etcd = new Etcd3({ ...world.etcd3(), hosts: world.url(me) })
    for (let turn = 0; turn < 2; turn += 1) {
      const number = await drawOne(etcd)
      if (number !== undefined) drawn.push(number)
    }
  })
  expect(drawn).toEqual([...new Set(drawn)])
}

/** Some time after the last fault and the last change all copies are alike. */
export const copiesAgree = (follow: typeof followKey) => async (world: World) => {
  const copies = new Map<string, string>()
  const copy = (me: string) => follow(world.url(me), '/setting', (value) => copies.set(me, value))
  const change = async () => {
    for (let value = 1; value <= 8; value += 1) {
      const body = new URLSearchParams({ value: `${value}` })
      const signal = AbortSignal.timeout(5000)
      await fetch(`${world.url('m2')}/v2/keys/setting`, { method: 'PUT', body, signal }).catch(
        () => undefined,
      )
      if (Math.random() < 0.5) {
        await new Promise((done) => setTimeout(done, Math.random() * 5000))
      }
    }
  }
  await Promise.all([
    world.live(copy, { lasts: seconds(110) }),
    world.live(change, { on: ['operator'] }),
  ])
  const value = valueIn(world.ask({ get: { key: '/setting', via: 'm1', quorum: true } }).body)
  if (value !== undefined) {
    expect(Object.fromEntries(copies)).toEqual({ m1: value, m2: value, m3: value })
  }
}
