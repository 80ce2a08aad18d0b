import type { World } from 'etcdsim/testing'
import { expect } from 'vitest'
import type { watchKey } from '../src/watch.ts'

/** Long enough to outlast all faults and writes. */
const WATCH_DURATION_US = 110_000_000

/** Every machine watches a key that is written eight times. All must end up with its final value. */
export const watchersConverge = (watch: typeof watchKey) => async (world: World) => {
  const lastSeen = new Map<string, string>()
  const watcher = (machine: string) =>
    watch(world.url(machine), '/setting', (value) => lastSeen.set(machine, value))
  await Promise.all([
    world.runApp(watcher, { duration: WATCH_DURATION_US }),
    world.runApp(() => writeValues(`${world.url('m2')}/v2/keys/setting`), { on: ['operator'] }),
  ])
  const { body } = world.request({ get: { key: '/setting', from: 'm1', quorum: true } })
  const value: string | undefined = JSON.parse(body).node?.value
  if (value === undefined) return
  expect(Object.fromEntries(lastSeen), 'stale watcher').toEqual({ m1: value, m2: value, m3: value })
}

async function writeValues(url: string): Promise<void> {
  for (let value = 1; value <= 8; value += 1) {
    const body = new URLSearchParams({ value: `${value}` })
    const signal = AbortSignal.timeout(5000)
    await fetch(url, { method: 'PUT', body, signal }).catch(() => undefined)
    if (Math.random() < 0.5) await new Promise((done) => setTimeout(done, Math.random() * 5000))
  }
}
