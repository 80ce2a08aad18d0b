import { execFile } from 'node:child_process'
import dns from 'node:dns'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { faults } from '../../../src/frontends/testing/fast-check.ts'
import { type App, type Fault, simulate } from '../../../src/frontends/testing/testing.ts'
import { seconds } from '../../../src/index.ts'
import { doEverything } from './mixture.ts'

test('a world repeats itself, whatever its code does at once', async () => {
  const run = (seed: number, faults: readonly Fault[]) =>
    simulate(3, { seed, faults }, async (world) => {
      const seen = await doEverything(world)
      return [...seen, world.run.fingerprint]
    })
  const property = fc.asyncProperty(
    fc.nat(),
    faults(3, { within: 100_000 }),
    async (seed, faults) => {
      expect(await run(seed, faults)).toEqual(await run(seed, faults))
    },
  )

  await fc.assert(property, { numRuns: 2 })
})

test('after a power cut code begins anew, and its old promises never settle', async () => {
  const seen: string[] = []
  const crash = { kind: 'crash', machine: 'm2', disk: 'kept' } as const
  const faults = [{ at: seconds(1), lasts: seconds(2), does: crash }]

  await simulate(3, { seed: 1, faults }, (world) =>
    world.live(
      async (_, { signal }) => {
        signal.addEventListener('abort', () => seen.push('over'))
        seen.push('begins')
        await sleep(5000)
        seen.push('ends')
      },
      { on: ['m2'] },
    ),
  )

  expect(seen).toEqual(['begins', 'over', 'begins', 'ends', 'over'])
})

test('code on a machine that stands still does nothing, and goes on afterwards', async () => {
  const times: number[] = []
  const faults = [
    { at: seconds(1), lasts: seconds(7), does: { kind: 'pause', machine: 'm1' } as const },
  ]

  await simulate(3, { seed: 1, faults }, (world) =>
    world.live(
      async (_, { now, sleep }) => {
        const begun = now()
        for (let turn = 0; turn < 3; turn += 1) {
          await sleep(seconds(2))
          times.push(Math.round((now() - begun) / 1000))
        }
      },
      { on: ['m1'] },
    ),
  )

  expect(times).toEqual([8, 10, 12])
})

describe('code fails its test when', () => {
  const CASES: readonly (readonly [string, App, RegExp])[] = [
    ['it waits for nothing', never, /waits for something outside of the simulation: no timer/],
    ['it opens a socket', () => once(net.connect(9, '127.0.0.1')), /it opens a connection/],
    ['it looks up a name', () => dns.promises.lookup('etcd.io'), /it looks up a name/],
    ['it starts a process', () => once(execFile('true')), /it starts a process/],
    ['it starts a thread', () => once(new Worker('', { eval: true })), /it starts a thread/],
    ['it asks by https', () => fetch('https://10.10.10.1:2379/'), /fetch failed/],
    ['a timer of it throws', () => setTimeout(fail, 5) && never(), /of its own/],
    ['a promise of it is rejected and nobody hears', () => lose(), /own/],
    ['it reads the clock until it is late', spin, /Let it wait by a timer/],
  ]

  test.each(CASES)('%s', async (_, app, message) => {
    const live = simulate(1, { seed: 1 }, (world) => world.live(app))

    await expect(live).rejects.toThrow(message)
  })
})

const never = () => new Promise(() => undefined)

function lose(): Promise<unknown> {
  void sleep(5).then(fail)
  return never()
}

function fail(): never {
  throw new Error('A mistake of its own.')
}

const once = (emitter: { on(event: 'error' | 'exit', listener: () => void): unknown }) =>
  new Promise<void>((done) => {
    emitter.on('error', done)
    emitter.on('exit', done)
  })

function spin(): void {
  const end = Date.now() + 1000
  while (Date.now() < end);
}

test('all other code keeps its own time, and two worlds at once do not meet', async () => {
  const begun = Date.now()
  const run = (seed: number) =>
    simulate(1, { seed }, async (world) => {
      const times: number[] = []
      await world.live(
        async () => {
          await sleep(60_000 * seed)
          times.push(new Date().getUTCFullYear(), performance.now() - world.run.now / 1000)
        },
        { lasts: seconds(1000) },
      )
      return [...times, Math.floor(world.run.now / seconds(60))]
    })

  expect(await Promise.all([run(3), run(5)])).toEqual([
    [2014, 0, 3],
    [2014, 0, 5],
  ])
  expect(Date.now() - begun).toBeLessThan(60_000)
})
