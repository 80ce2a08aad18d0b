import { afterAll, expect, test } from 'vitest'
import { residentMb } from './child.ts'
import { runHostileClients } from './hostile-clients.ts'
import { type ServedWorld, scenarioPath, serve } from './served-world.ts'

/** For a full run, which takes minutes, set HOSTILE_CALLS=100000 HOSTILE_CONNECTIONS=2000. */
const { HOSTILE_CALLS: CALLS = '2000', HOSTILE_CONNECTIONS: CONNECTIONS = '100' } = process.env

let world: ServedWorld | undefined
afterAll(() => world?.stop())

test('applies every acknowledged Put exactly once while clients cancel calls and send garbage', async () => {
  world = await serve(scenarioPath('three-members.yaml'), '--at', '10s', '--ip-prefix', '127.77.8')
  const { pid } = world.process
  const memory: number[] = []

  const report = await runHostileClients({
    members: world.machines.map(({ client }) => client),
    connections: Number(CONNECTIONS),
    calls: Number(CALLS),
    aborts: 0.1,
    pulse: { every: Number(CALLS) / 4, callback: () => memory.push(residentMb(pid)) },
  })

  console.log(
    `${report.acknowledged} acknowledged, ${report.aborted} cancelled, MB: ${memory.join()}`,
  )
  expect(report.wrong).toEqual([])
  expect(report.acknowledged + report.aborted).toBe(Number(CALLS))
  expect(memory[3]).toBeLessThan((memory[1] ?? 0) * 1.5)
}, 900_000)
