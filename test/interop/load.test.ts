import { readFileSync } from 'node:fs'
import { afterAll, expect, test } from 'vitest'
import { checkV2Linearizability } from '../../src/index.ts'
import type { Child } from './child.ts'
import { followChanges, type Load, putUnderLoad } from './load-clients.ts'
import { type RealMember, realCluster } from './real-member.ts'
import { type ServedWorld, serve, storyHere } from './served-world.ts'

const REQUESTS = 20_000
const LOAD = { clients: 200, requests: REQUESTS, aborts: 0.03 }

let world: ServedWorld | undefined
let real: readonly RealMember[] = []
afterAll(async () => {
  await world?.stop()
  await Promise.all(real.map((member) => member.stop()))
})

/** Megabytes that a process has in memory. */
function residentMb(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  return Math.round(Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1024)
}

/** Puts members under load and tells how fast they were; a busy machine spoils the first number only. */
async function measure(load: Load, programs: readonly Child[]) {
  const computed = (): number => programs.reduce((sum, one) => sum + one.computedSeconds, 0)
  const before = computed()
  const report = await putUnderLoad(load)
  const { operations, seconds, aborted } = report
  const row = {
    'requests/s': Math.round(operations.length / seconds),
    'CPU ms/request': Number(((1000 * (computed() - before)) / operations.length).toFixed(2)),
    aborted,
  }
  return { report, row }
}

test('200 clients at once are answered once each, as by one key space, in bounded memory', async () => {
  world = await serve(storyHere('three-members.yaml'), '--at', '10s', '--base', '127.77.5')
  const { pid } = world.process
  const members = world.machines.map(({ client }) => client)
  const { changes, stop } = await followChanges(members[0] ?? '')
  const memory: number[] = []
  const pulse = { every: REQUESTS / 2, look: () => memory.push(residentMb(pid)) }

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
})
