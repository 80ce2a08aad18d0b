import { setTimeout as sleep } from 'node:timers/promises'
import { Etcd3 } from 'etcd3'
import { issueTicket } from '../../../docs/examples/distributed-lock/src/tickets.ts'
import { simulate, type World } from '../../../src/frontends/testing/testing.ts'
import type { Cost } from './cost.ts'

/** One client of the ticket example, without faults. */
export async function issueTwoTickets(url: string): Promise<void> {
  const etcd = new Etcd3({ hosts: url })
  for (let attempt = 0; attempt < 2; attempt += 1) await issueTicket(etcd)
  etcd.close()
}

/** Returns the CPU time of this process so far. */
export function ownCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/** Measures whole tests, each with a new cluster. The first batches are a warm-up. */
async function measureTests(size: number, body: (world: World) => Promise<void>): Promise<Cost> {
  const costs: Cost[] = []
  for (let batch = 0; batch < 5; batch += 1) {
    const before = ownCpuMs()
    let virtualUs = 0
    for (let seed = 0; seed < size; seed += 1) {
      await simulate(3, { seed }, async (world) => {
        await body(world)
        virtualUs += world.simulation.now
      })
    }
    costs.push({ cpuMs: (ownCpuMs() - before) / size, timeMs: virtualUs / 1000 / size })
  }
  return costs.reduce((best, cost) => (cost.cpuMs < best.cpuMs ? cost : best))
}

export const tickets = (): Promise<Cost> =>
  measureTests(20, (world) => world.runApp((machine) => issueTwoTickets(world.url(machine))))

export const sleepingApp = (): Promise<Cost> =>
  measureTests(2, (world) => world.runApp(() => sleep(86_400_000), { duration: '2d' }))
