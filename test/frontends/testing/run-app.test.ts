import { execFile, execSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import tls from 'node:tls'
import { Worker } from 'node:worker_threads'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type App, faults, simulate } from '../../../src/frontends/testing/testing.ts'
import type { Step } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { runMixedApp } from './mixed-app.ts'

longTest('concurrent application code is deterministic for the same seed and faults', async () => {
  const run = (seed: number, faults: readonly Step[]) =>
    simulate(
      { cluster: { size: 3, flags: ['--enable-v2'] }, 'etcd-version': '3.4' },
      { seed, faults },
      async (world) => {
        const seen = await runMixedApp(world)
        return [...seen, world.fingerprint]
      },
    )
  const property = fc.asyncProperty(
    fc.nat(),
    faults(3, { within: '100ms' }),
    async (seed, faults) => {
      expect(await run(seed, faults)).toEqual(await run(seed, faults))
    },
  )

  await fc.assert(property, { numRuns: 2 })
})

longTest('no virtual time passes while WebCrypto works on the thread pool', () =>
  simulate(1, { seed: 1 }, (world) =>
    world.runApp(
      async () => {
        const startedAt = Date.now()
        const salt = new Uint8Array(8)
        const key = await crypto.subtle.importKey('raw', salt, 'PBKDF2', false, ['deriveBits'])
        const algorithm = { name: 'PBKDF2', hash: 'SHA-256', salt, iterations: 100_000 }
        await crypto.subtle.deriveBits(algorithm, key, 256)

        expect(Date.now()).toBe(startedAt)
      },
      { allow: ['no-etcd'] },
    ),
  ),
)

test('restarts the application after a crash and never settles its old promises', async () => {
  const seen: string[] = []
  const faults = [{ at: '1s', crash: 'm2', duration: '2s' }]

  await simulate(3, { seed: 1, faults }, (world) =>
    world.runApp(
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

test('suspends the application while its machine is paused', async () => {
  const times: number[] = []
  const faults = [{ at: '1s', pause: 'm1', duration: '7s' }]

  await simulate(3, { seed: 1, faults }, (world) =>
    world.runApp(
      async (_, { now, sleep }) => {
        const startedAt = now()
        for (let turn = 0; turn < 3; turn += 1) {
          await sleep('2s')
          times.push(Math.round((now() - startedAt) / 1000))
        }
      },
      { on: ['m1'] },
    ),
  )

  expect(times).toEqual([8, 10, 12])
})

describe('fails the test when the application', () => {
  const CASES: readonly (readonly [string, App, RegExp])[] = [
    ['waits on a promise that cannot settle', never, /m1: no call or timer is pending/],
    ['opens a Unix socket', () => once(net.connect('/run/etcd.sock')), /use a Unix socket/],
    ['sends a datagram', () => createSocket('udp4').send('a', 9), /use UDP/],
    ['spawns a process', () => once(execFile('true')), /spawn a process/],
    ['spawns a process and catches the error', () => attempt(() => execSync('true')), /spawn a/],
    ['starts a worker thread', () => once(new Worker('', { eval: true })), /start a worker thread/],
    ['constructs a TLS socket', () => new tls.TLSSocket(new net.Socket()), /construct a TLSSocket/],
    ['exits with an error code', () => process.exit(3), /on m1 exited with code 3/],
    ['sets an error code', () => Object.assign(process, { exitCode: 4 }), /exited with code 4/],
    ['throws in an immediate', () => setImmediate(fail) && never(), /Application error/],
    ['throws in a timer callback', () => setTimeout(fail, 5) && never(), /Application error/],
    ['has an unhandled rejection', () => rejectUnhandled(), /Application error/],
    ['busy-waits on the clock', spin, /busy-wait on the clock/],
  ]

  test.each(sampleCases(CASES))('%s', async (_, app, message) => {
    const result = simulate(1, { seed: 1 }, (world) => world.runApp(app))

    await expect(result).rejects.toThrow(message)
  })
})

const attempt = (code: () => unknown) => Promise.resolve().then(code).catch(String)

const never = () => new Promise(() => undefined)

function rejectUnhandled(): Promise<unknown> {
  void sleep(5).then(fail)
  return never()
}

function fail(): never {
  throw new Error('Application error.')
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

longTest('leaves the real clock alone and isolates concurrent simulations', async () => {
  const startedAt = Date.now()
  const run = (seed: number) =>
    simulate(1, { seed }, async (world) => {
      const times: number[] = []
      await world.runApp(
        async () => {
          await sleep(60_000 * seed)
          times.push(new Date().getUTCFullYear(), performance.now() - 60_000 * seed)
        },
        { duration: '1000s' },
      )
      return [...times, Math.floor(world.simulation.now / 60e6)]
    })

  expect(await Promise.all([run(3), run(5)])).toEqual([
    [2014, 0, 3],
    [2014, 0, 5],
  ])
  expect(Date.now() - startedAt).toBeLessThan(60_000)
})
