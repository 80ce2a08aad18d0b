import { afterAll, expect, test } from 'vitest'
import { checkV2Linearizability } from '../../src/analysis/linearizability/v2-checker.ts'
import type { Child } from './child.ts'
import { residentMb } from './child.ts'
import { type Load, runLoad, watchChanges } from './load-clients.ts'
import { type RealMember, realCluster } from './real-member.ts'
import { type ServedWorld, scenarioPath, serve } from './served-world.ts'

const REQUESTS = 20_000
const LOAD = { clients: 200, requests: REQUESTS, aborts: 0.03 }

let world: ServedWorld | undefined
let real: readonly RealMember[] = []
afterAll(async () => {
  await world?.stop()
  await Promise.all(real.map((member) => member.stop()))
})

/**
 * Measures throughput and CPU time per request. Only the throughput depends on how busy the machine
 * is.
 */
async function measure(load: Load, programs: readonly Child[]) {
  const totalCpuSeconds = (): number => programs.reduce((sum, child) => sum + child.cpuSeconds, 0)
  const before = totalCpuSeconds()
  const report = await runLoad(load)
  const { operations, seconds, aborted } = report
  const row = {
    'requests/s': Math.round(operations.length / seconds),
    'CPU ms/request': Number(
      ((1000 * (totalCpuSeconds() - before)) / operations.length).toFixed(2),
    ),
    aborted,
  }
  return { report, row }
}

test('serves 200 concurrent clients linearizably and in bounded memory', async () => {
  world = await serve(scenarioPath('three-members.yaml'), '--at', '10s', '--ip-prefix', '127.77.5')
  const { pid } = world.process
  const members = world.machines.map(({ client }) => client)
  const { changes, stop } = await watchChanges(members[0] ?? '')
  const memory: number[] = []
  const pulse = { every: REQUESTS / 2, callback: () => memory.push(residentMb(pid)) }

  const { report, row } = await measure({ ...LOAD, members, pulse }, [world.process])

  stop()
  const { operations, wrong } = report
  const history = checkV2Linearizability({ operations, changes })
  await world.stop()
  real = await realCluster('127.77.5', 3)
  const baseline = await measure(
    { ...LOAD, requests: REQUESTS / 4, members: real.map(({ client }) => client) },
    real.map((member) => member.process),
  )
  console.table({
    simulated: { ...row, 'MB at half': memory[0], 'MB at end': memory[1] },
    'etcd 3.4.23': baseline.row,
  })
  expect(wrong).toEqual([])
  expect(operations.length).toBe(REQUESTS)
  expect(history).toMatchObject({ kind: 'linearizable' })
  expect(memory[1]).toBeLessThan((memory[0] ?? 0) * 1.25)
}, 600_000)
