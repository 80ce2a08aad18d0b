// `npm run search -- KIND COUNT [SEED]` compares the simulator with each real release on random
// inputs, for longer than the test suite does. Without SEED, it takes seeds that it has not used before.
// It needs both releases; see releases.ts.

import { writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { prepare } from '../../src/frontends/confirm/confirm.ts'
import { serializeScenario } from '../../src/harness/scenario/serialize/serialize.ts'
import { check } from './differential/check.ts'
import { generateOperatorSequence } from './differential/operator-sequences.ts'
import { RELEASES } from './releases.ts'
import { searchRequests } from './request-fuzzer/search.ts'

/** A real run takes little CPU time. */
const CONCURRENT_RUNS = Number(process.env.ETCDSIM_SEARCH_JOBS ?? 16)

/** Returns the number of sequences with a repeatable difference, and saves each as a scenario. */
async function searchOperators(count: number, seed: string): Promise<number> {
  const queue = Array.from({ length: count }, (_, index) =>
    RELEASES.map(({ version }) => generateOperatorSequence(version, `${seed}-${index + 1}`)),
  ).flat()
  const totals = new Map<string, number>()
  const work = async () => {
    for (let sequence = queue.shift(); sequence !== undefined; sequence = queue.shift()) {
      const prepared = prepare(sequence, RELEASES)
      if ('reason' in prepared) throw new Error(prepared.reason)
      const { answer, runCount, departures, report } = await check(prepared)
      const result = [
        answer === 'confirmed' && runCount > 1 ? 'confirmed when repeated' : answer,
        ...departures.map((id) => `apart from ${id}`),
      ].join(' ')
      totals.set(result, (totals.get(result) ?? 0) + 1)
      console.log(`${sequence.seed} on ${prepared.releases}: ${result} ${report}`)
      if (answer !== 'differs') continue
      const file = join(tmpdir(), `operators-${sequence.etcdVersion}-${sequence.seed}.yaml`)
      writeFileSync(file, serializeScenario(sequence).yaml)
      console.log(`  Saved as ${file}, for etcdsim confirm.`)
    }
  }
  await Promise.all(Array.from({ length: CONCURRENT_RUNS }, work))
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
  console.error(`Usage: npm run search -- ${[...SEARCHES.keys()].join('|')} COUNT [SEED]`)
  process.exitCode = 2
} else process.exitCode = (await search(Number(count), seed)) > 0 ? 1 : 0
