import http from 'node:http'
import { expect, test } from 'vitest'
import { simulate, type World } from '../../../src/frontends/testing/testing.ts'
import type { Step } from '../../../src/index.ts'
import { sampleCases } from '../../support/long-suite.ts'

/** Sends a request every 3 s on a connection that it keeps, and on a new one. */
function poll(url: string): void {
  const agents = [new http.Agent({ keepAlive: true }), false] as const
  const send = () => {
    for (const agent of agents) {
      http.get(url, { agent }, (response) => response.resume()).on('error', () => undefined)
    }
  }
  send()
  setInterval(send, 3000)
}

const run = (fault: Step, host: string) =>
  simulate(1, { seed: 1, hosts: ['a', 'b'], echo: false, strict: true }, async (world: World) => {
    world.start(host, () => poll(`${world.url('m1')}/health`))
    await world.advance('2s')
    await world.apply(fault)
    await world.advance('5s')
  })

test.each<Step>(
  sampleCases([
    { isolate: 'a' },
    { delay: { from: 'a', to: 'm1', by: '10ms' } },
    { 'packet-loss': { from: 'm1', to: 'a', rate: '0.001%' } },
    { firewall: { from: 'a' } },
    { host: { host: 'a', state: 'silent' } },
    { 'reset-connections': 'a' },
    { 'half-open': 'a' },
    { 'idle-drop': 'a' },
    { 'drop-response': { from: 'a', nth: 2 } },
    { 'clock-skew': { machine: 'a', by: '1s' } },
    { pause: { machine: 'a', program: 'app' } },
    { kill: { machine: 'a', program: 'app' } },
  ]),
)('%j has an effect only if an application runs on its host', async (fault) => {
  await run(fault, 'a')
  await expect(run(fault, 'b')).rejects.toThrow(/had no effect, because/)
})

test('a step without a target fails a test only if its error is not caught', async () => {
  const killStopped = (uncaught: readonly Step[]) =>
    simulate(3, { seed: 1, echo: false }, async (world) => {
      await world.apply({ stop: 'm1' })
      await world.advance('10s')
      await expect(world.apply({ kill: 'm1' })).rejects.toThrow('had no effect')
      for (const step of uncaught) await world.apply(step)
      await world.advance('10s')
      await world.apply({ heal: true })
    })

  await killStopped([])
  await expect(killStopped([{ at: '20s', kill: 'm1' }])).rejects.toThrow('had no effect')
})
