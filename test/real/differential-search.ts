// `npm run differential -- KIND COUNT [SEED]` compares the simulator with each real release on random
// inputs, for longer than the test suite does. Without SEED, it takes seeds that it has not used before.
// releases.ts says where it finds the releases.

import { writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Scenario } from '../../src/harness/scenario/scenario.ts'
import { serializeScenario } from '../../src/harness/scenario/serialize/serialize.ts'
import { prepare } from '../../src/interop/confirm/confirm.ts'
import { check } from './differential/check.ts'
import {
  generateHandoff,
  generateOperatorSequence,
  generateOutage,
} from './differential/operator-sequences.ts'
import { RELEASES } from './releases.ts'
import { searchRequests } from './request-fuzzer/search.ts'

/** The kinds of sequence, which take turns. */
const GENERATORS = [generateOutage, generateHandoff, generateOutage, generateOperatorSequence]

/** Returns the number of sequences with a difference, and saves each. */
async function searchOperators(count: number, seed: string): Promise<number> {
  const queue = Array.from({ length: count }, (_, index) =>
    RELEASES.flatMap(
      ({ version }) =>
        GENERATORS[index % GENERATORS.length]?.(version, `${seed}-${index + 1}`) ?? [],
    ),
  ).flat()
  const totals = new Map<string, number>()
  const work = async (sequence: Scenario) => {
    const prepared = prepare(sequence, RELEASES)
    if ('reason' in prepared) throw new Error(prepared.reason)
    const { answer, departures, report } = await check(prepared)
    const result = [answer, ...departures.map((id) => `apart from ${id}`)].join(' ')
    totals.set(result, (totals.get(result) ?? 0) + 1)
    console.log(`${sequence.seed} on ${prepared.releases}: ${result} ${report}`)
    if (answer !== 'differs') return
    const file = join(tmpdir(), `operators-${sequence.etcdVersion}-${sequence.seed}.yaml`)
    writeFileSync(file, serializeScenario(sequence).yaml)
    console.log(`  Saved as ${file}, for etcdsim confirm.`)
  }
  await Promise.all(queue.map(work))
  console.log([...totals].map(([result, total]) => `${total} ${result}`).join(', '))
  return totals.get('differs') ?? 0
}

/** Returns the number of repeatable differences in `count` requests to each release. */
async function searchAllRequests(count: number, seed: string): Promise<number> {
  let total = 0
  for (const release of RELEASES) {
    const result = await searchRequests(release, { seed, requests: count, ip: '127.78.2.1' })
    console.log(`Seed ${seed} on etcd ${release.release}: ${JSON.stringify(result, null, 2)}`)
    total += result.differences.length
  }
  return total
}

const SEARCHES = new Map([
  ['operators', searchOperators],
  ['requests', searchAllRequests],
])

const [kind = '', count = '', seed = Date.now().toString(36)] = process.argv.slice(2)
const search = SEARCHES.get(kind)
if (search === undefined || !(Number(count) > 0)) {
  console.error(`Usage: npm run differential -- ${[...SEARCHES.keys()].join('|')} COUNT [SEED]`)
  process.exitCode = 2
} else process.exitCode = (await search(Number(count), seed)) > 0 ? 1 : 0
