// `npm run mutate` measures how many bugs the fuzzer finds that nobody chose for it. It draws
// mechanical mutants of the simulated etcd (mutants.ts), and fuzzes each one until a run fails
// (worker.ts).
//
// A first pass fuzzes the unchanged code for the CPU budget, with a probe at each mutant. Its runs
// must pass, and a mutant then repeats only those that it might change.
//
// Results are cached until the source changes, so an interrupted measurement resumes.

import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { Command, Option } from 'commander'
import { CACHE_DIR, createBundler } from './bundle.ts'
import {
  AREAS,
  type Area,
  addProbes,
  applyMutant,
  listMutants,
  type Mutant,
  readSource,
  SOURCE_DIR,
  sampleMutants,
  versionsOf,
} from './mutants.ts'
import { classifyPassed, OUTCOMES, type Outcome } from './outcome.ts'
import type { Job, JobResult } from './worker.ts'

/** Seeds per job. */
const MAX_SEEDS = 1000

const command = new Command('npm run mutate --')
  .argument('[ids...]', 'mutants to test instead of a sample, as printed by an earlier run')
  .addOption(
    new Option('--area <name>', 'the code to sample')
      .choices(Object.keys(AREAS))
      .default('lifecycle'),
  )
  .option('--count <n>', 'size of the sample', Number, 40)
  .option('--seed <text>', 'selects the sample', '1')
  .option('--budget <seconds>', 'CPU time per mutant', Number, 40)
  .parse()
const { area, count, seed, budget } = command.opts<{
  area: Area
  count: number
  seed: string
  budget: number
}>()
if (!(count >= 1 && budget > 0)) {
  command.error('--count and --budget must be positive numbers.', { exitCode: 2 })
}

const bundler = await createBundler({
  entryPoints: ['scripts/mutate/worker.ts'],
  inject: ['scripts/mutate/probes.ts'],
  write: false,
})

async function bundle(
  files: readonly string[],
  change: (content: string, file: string) => string,
): Promise<string> {
  const changes = new Map(files.map((file) => [SOURCE_DIR + file, change(readSource(file), file)]))
  return (await bundler.bundle(changes)).outputFiles?.[0]?.text ?? ''
}

/** Runs a job in a new process, unless its result is cached. */
function runJob(code: string, job: Job): JobResult {
  const input = JSON.stringify(job)
  const path = CACHE_DIR + createHash('sha256').update(code).update(input).digest('hex')
  if (existsSync(path)) return JSON.parse(readFileSync(path, 'utf8'))
  const script = `${CACHE_DIR}worker-${process.pid}.mjs`
  writeFileSync(script, code)
  const { status, signal, stdout } = spawnSync(
    process.execPath,
    ['--max-old-space-size=1024', '--single-threaded-gc', script],
    { input, encoding: 'utf8' },
  )
  rmSync(script)
  if (signal === 'SIGINT' || signal === 'SIGTERM') process.exit(130)
  const failure = 'crash: the simulator hangs, runs out of memory or does not load'
  const crashed = { passed: [], failure, reached: [] }
  const result: JobResult = status === 0 ? JSON.parse(stdout) : crashed
  writeFileSync(path, JSON.stringify(result))
  return result
}

/** @param probed The unchanged code, with a probe at each mutant. */
async function testMutant(mutant: Mutant, probed: string): Promise<Outcome> {
  const versions = versionsOf(mutant.file)
  const runs = Array.from({ length: MAX_SEEDS }, (_, index) => ({
    version: versions[index % versions.length] ?? '3.4',
    seed: `${index + 1}`,
  }))
  const nameOf = (run: Job['runs'][number] | undefined) =>
    `fuzz:${run?.version} --seed ${run?.seed}`
  const baseline = runJob(probed, { runs, budgetSeconds: budget })
  const { length: total } = baseline.passed
  if (baseline.failure !== undefined) {
    command.error(`${nameOf(runs[total])} fails without any mutant: ${baseline.failure}`, {
      exitCode: 2,
    })
  }
  if (!baseline.reached.includes(mutant.id)) return { kind: 'not reached', detail: `${total} runs` }
  const affected = runs.flatMap((run, index) => {
    const original = baseline.passed[index]
    return original?.affectedBy.includes(mutant.id) ? { run, original } : []
  })
  if (affected.length === 0) return { kind: 'no effect', detail: `${total} runs` }
  const code = await bundle([mutant.file], (content) => applyMutant(content, mutant))
  const { passed, failure } = runJob(code, {
    runs: affected.map(({ run }) => run),
    budgetSeconds: budget,
  })
  const failed = affected[passed.length]
  if (failure !== undefined && failed !== undefined) {
    const seconds = failed.original.cpuSeconds.toFixed(1)
    return { kind: 'found', detail: `${seconds} s, ${nameOf(failed.run)}, ${failure}` }
  }
  const pairs = affected.flatMap(({ run, original }, index) => {
    const mutated = passed[index]
    return mutated === undefined ? [] : { name: nameOf(run), original, mutated }
  })
  return classifyPassed(pairs, total)
}

async function findMutant(id: string): Promise<Mutant> {
  const [file = ''] = id.split(':')
  const mutants = existsSync(SOURCE_DIR + file) ? await listMutants(file) : []
  return (
    mutants.find((mutant) => mutant.id === id) ??
    command.error(`There is no mutant ${id}. IDs change when a file is edited.`, { exitCode: 2 })
  )
}

const abbreviate = (text: string, length: number): string =>
  text.replace(/\s+/g, ' ').replace(new RegExp(`(?<=^.{${length}}).+`), '...')

mkdirSync(CACHE_DIR, { recursive: true })
const mutants =
  command.args.length > 0
    ? await Promise.all(command.args.map(findMutant))
    : await sampleMutants(area, count, seed)
const probed = await bundle([...new Set(mutants.map(({ file }) => file))], (content, file) =>
  addProbes(
    content,
    mutants.filter((mutant) => mutant.file === file),
  ),
)
const kinds: Outcome['kind'][] = []
for (const mutant of mutants) {
  const { kind, detail } = await testMutant(mutant, probed)
  kinds.push(kind)
  console.log(`${kinds.length}/${mutants.length} ${kind}: ${mutant.id}`)
  console.log(`    ${abbreviate(mutant.original, 100)}  =>  ${abbreviate(mutant.replacement, 100)}`)
  console.log(`    ${abbreviate(detail, 160)}`)
}
await bundler.dispose()
const countOf = (kind: string): number => kinds.filter((other) => other === kind).length
for (const [kind, meaning] of Object.entries(OUTCOMES)) {
  console.log(`${String(countOf(kind)).padStart(4)} ${kind} (${meaning})`)
}
const changing = countOf('found') + countOf('excused') + countOf('survived')
console.log(`Found ${countOf('found')} of the ${changing} mutants that changed a run.`)
