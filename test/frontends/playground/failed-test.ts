import { readFileSync } from 'node:fs'
import { simulate, type World } from '../../../src/frontends/testing/testing.ts'
import type { ScenarioInput } from '../../../src/index.ts'
import { playValid } from './library.ts'

/**
 * Runs the body of a test and then fails it. Returns its error message, and the page of its saved trace.
 * @param name The name of the trace file, which must be unique among all tests.
 */
export async function playFailedTest(
  name: string,
  hosts: readonly string[],
  body: (world: World) => Promise<unknown>,
  { scenario = 3, seed = 1 }: { scenario?: ScenarioInput | number; seed?: number } = {},
) {
  const message = await simulate(scenario, { name, hosts, seed }, async (world) => {
    await body(world)
    throw new Error('Failed on purpose.')
  }).then(
    () => '',
    (error: Error) => error.message,
  )
  if (!message.includes('Failed on purpose.')) throw new Error(message)
  const run = playValid({ trace: readFileSync(`.etcdsim/${name}.ndjson`, 'utf8') })
  if (run.report === null) throw new Error('The page has no report.')
  return { message, run, report: run.report }
}
