// `npm run mutate` measures how many bugs the fuzzer finds that nobody chose for it. It draws
// mechanical mutants of the simulated etcd (mutants.ts), and fuzzes each one until a run fails
// (worker.ts). A failure counts only if the same run passes without the mutant.
//
// Results are cached until the source changes, so an interrupted measurement resumes.

import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { Command } from 'commander'
import { context } from 'esbuild'
import {
  applyMutant,
  listMutants,
  type Mutant,
  readSource,
  SOURCE_DIR,
  sampleMutants,
  versionsOf,
} from './mutants.ts'
import type { Job, JobResult } from './worker.ts'

const CACHE_DIR = fileURLToPath(new URL('../../node_modules/.cache/mutate/', import.meta.url))
/** Seeds per job. This stays below the first canary, which is meant to fail. */
const MAX_SEEDS = 999
/** A worker is taken to loop forever after this many times its CPU budget in real time. */
const HANG_FACTOR = 8

const OUTCOMES = {
  found: 'a run fails',
  survived: 'runs differ, but pass',
  'no effect': 'the changed code runs, but all fingerprints are the same',
  'not reached': 'the changed code never runs',
} as const

interface Outcome {
  readonly kind: keyof typeof OUTCOMES
  readonly detail: string
}

const command = new Command('npm run mutate --')
  .argument('[ids...]', 'mutants to test instead of a sample, as printed by an earlier run')
  .option('--count <n>', 'size of the sample', Number, 60)
  .option('--seed <text>', 'selects the sample', '1')
  .option('--budget <seconds>', 'CPU time per mutant', Number, 40)
  .parse()
const { count, seed, budget } = command.opts<{ count: number; seed: string; budget: number }>()
if (!(count >= 1 && budget > 0)) {
  command.error('--count and --budget must be positive numbers.', { exitCode: 2 })
}

let activeMutant: Mutant | undefined
const bundler = await context({
  entryPoints: [fileURLToPath(new URL('worker.ts', import.meta.url))],
  bundle: true,
  platform: 'node',
  format: 'esm',
  packages: 'external',
  write: false,
  banner: { js: 'const reachMutant = (value) => ((globalThis.isMutantReached = true), value);' },
  logLevel: 'error',
  plugins: [
    {
      name: 'mutant',
      setup: (build) =>
        build.onLoad({ filter: /\/src\/etcd\// }, ({ path }) =>
          activeMutant !== undefined && path === SOURCE_DIR + activeMutant.file
            ? { contents: applyMutant(readSource(activeMutant.file), activeMutant), loader: 'ts' }
            : undefined,
        ),
    },
  ],
})

async function bundle(mutant?: Mutant): Promise<string> {
  activeMutant = mutant
  return (await bundler.rebuild()).outputFiles[0]?.text ?? ''
}

/** Runs a job in a new process, unless its result is cached. */
function runJob(code: string, job: Job): JobResult {
  const input = JSON.stringify(job)
  const path = CACHE_DIR + createHash('sha256').update(code).update(input).digest('hex')
  if (existsSync(path)) return JSON.parse(readFileSync(path, 'utf8'))
  const script = `${CACHE_DIR}worker-${process.pid}.mjs`
  writeFileSync(script, code)
  const timeout = 1000 * HANG_FACTOR * Math.max(job.budgetSeconds, 10)
  const { status, signal, stdout } = spawnSync(
    process.execPath,
    ['--max-old-space-size=1024', '--single-threaded-gc', script],
    { input, timeout, killSignal: 'SIGKILL', encoding: 'utf8' },
  )
  rmSync(script)
  if (signal === 'SIGINT' || signal === 'SIGTERM') process.exit(130)
  const failure = 'crash: the simulator hangs, runs out of memory or does not load'
  const crashed = { fingerprints: [], failure, isMutantReached: true, cpuSeconds: budget }
  const result: JobResult = status === 0 ? JSON.parse(stdout) : crashed
  writeFileSync(path, JSON.stringify(result))
  return result
}

async function testMutant(mutant: Mutant, original: string): Promise<Outcome> {
  const versions = versionsOf(mutant.file)
  const runs = Array.from({ length: MAX_SEEDS }, (_, index) => ({
    version: versions[index % versions.length] ?? '3.4',
    seed: `${index + 1}`,
  }))
  const result = runJob(await bundle(mutant), { runs, budgetSeconds: budget })
  const { fingerprints, failure, cpuSeconds } = result
  const failed = runs[fingerprints.length]
  if (failure !== undefined && failed !== undefined) {
    const name = `fuzz:${failed.version} --seed ${failed.seed}`
    const control = runJob(original, { runs: [failed], budgetSeconds: budget })
    if (control.failure !== undefined) {
      command.error(`${name} fails without any mutant: ${control.failure}`, { exitCode: 2 })
    }
    return { kind: 'found', detail: `${cpuSeconds.toFixed(1)} s, ${name}, ${failure}` }
  }
  const detail = `${fingerprints.length} runs`
  if (!result.isMutantReached) return { kind: 'not reached', detail }
  const baseline = runJob(original, { runs, budgetSeconds: 1.25 * budget }).fingerprints
  const changed = fingerprints.filter((print, index) => print !== (baseline[index] ?? print))
  if (changed.length === 0) return { kind: 'no effect', detail }
  return { kind: 'survived', detail: `${changed.length} of ${detail} differ` }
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
    : await sampleMutants(count, seed)
const original = await bundle()
const kinds: Outcome['kind'][] = []
for (const mutant of mutants) {
  const { kind, detail } = await testMutant(mutant, original)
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
const changing = countOf('found') + countOf('survived')
console.log(`Found ${countOf('found')} of the ${changing} mutants that changed a run.`)
