import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { scoreBugs, shrinkScored } from '../../../harness/explore/bug-detection.ts'
import { sayRule } from '../../../harness/explore/failure.ts'
import { BUGS, findBugs } from '../../../world/bugs/registry.ts'
import type { InjectedBug } from '../../../world/runtime/bug-hooks.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** What `etcdsim bugs` was asked. */
export interface BugsOptions {
  readonly score?: boolean
  readonly most?: number
  /** Microseconds of real time. */
  readonly for?: number
  /** Processes that look for them; one for each core when left out. */
  readonly jobs?: number
  /** Set for the child processes of `--jobs`, which print each result as a line of JSON. */
  readonly worker?: boolean
}

/** The result of the search for one bug. */
interface BugResult {
  readonly isFound: boolean
  /** The size of the shrunk scenario; null unless it is minimal. */
  readonly decisions: number | null
  /** The line to print. */
  readonly line: string
}

/** As long as `shrink` takes at most when it is not told otherwise. */
const SHRINKS_MS = 30_000

/**
 * Lists planted bugs, or says of each whether storms find it, and how small the story becomes that shows it; 1 when
 * one is not found.
 */
export async function bugs(
  names: readonly string[],
  options: BugsOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { out, name: program, again, cores = 1 } = terminal
  const named = names.length === 0 ? BUGS : findBugs(names)
  if (options.score !== true) {
    for (const { name, replaces, story } of named) {
      out(`${name}  (${replaces})\n  ${story}\n  ${program} walk bugs/${name} --explain\n`)
    }
    return 0
  }
  if (options.worker === true) {
    for (const result of scoreHere(named, options, terminal)) out(`${JSON.stringify(result)}\n`)
    return 0
  }
  const calm = named.filter(({ fuzzExemption }) => fuzzExemption !== undefined)
  for (const { name, fuzzExemption } of calm) out(`not looked for: ${name}: ${fuzzExemption}\n`)
  const chosen = named.filter((bug) => !calm.includes(bug))
  const jobs = again === undefined ? 1 : Math.min(options.jobs ?? cores, chosen.length)
  const results: BugResult[] = []
  const report = (result: BugResult): void => {
    results.push(result)
    out(`${result.line}\n`)
  }
  if (jobs > 1) await scoreElsewhere(chosen, jobs, options, terminal, report)
  else for (const result of scoreHere(chosen, options, terminal)) report(result)
  const count = results.filter(({ isFound }) => isFound).length
  const sizes = results.flatMap(({ decisions }) => decisions ?? [])
  const median = [...sizes].sort((one, other) => one - other)[Math.floor(sizes.length / 2)]
  const small =
    median === undefined ? '' : `; median of ${sizes.length} shrunk stories: ${median} decisions`
  out(`${count} of ${chosen.length} planted bugs found${small}\n`)
  return count === chosen.length ? 0 : 1
}

function* scoreHere(
  chosen: readonly InjectedBug[],
  { most = 1000, for: forUs = Number.POSITIVE_INFINITY }: BugsOptions,
  { name: program }: Terminal,
): Generator<BugResult> {
  const deadline = Date.now() + forUs / 1000
  const isOver = (): boolean => Date.now() > deadline
  for (const { bug, found, storms } of scoreBugs(chosen, { most, isOver })) {
    const name = bug.name.padEnd(26)
    if (found === null) {
      yield { isFound: false, decisions: null, line: `missed  ${name} after ${storms} storms` }
      continue
    }
    const until = Math.min(deadline, Date.now() + SHRINKS_MS)
    const shrunk = shrinkScored(bug, found.seed, { isOver: () => Date.now() > until })
    const decisions = shrunk.isMinimal ? shrunk.decisions : null
    const size = decisions === null ? 'not yet small' : `${decisions} decisions`
    const repeat = `${program} run ${found.word} --seed ${found.seed} --bug ${bug.name}`
    const rule = sayRule(found.breach.rule)
    const line = `found   ${name} after ${storms} storms, by ${rule}, ${size}: ${repeat}`
    yield { isFound: true, decisions, line }
  }
}

/** The same in several processes of this command, each with its share of the bugs. */
async function scoreElsewhere(
  chosen: readonly InjectedBug[],
  jobs: number,
  { most = 1000, for: forUs }: BugsOptions,
  { again: [program = '', ...first] = [] }: Terminal,
  report: (result: BugResult) => void,
): Promise<void> {
  const limits = ['--most', `${most}`, ...(forUs === undefined ? [] : ['--for', `${forUs}us`])]
  const workers = Array.from({ length: jobs }, async (_, job) => {
    const names = chosen.filter((_, place) => place % jobs === job).map(({ name }) => name)
    const words = [...first, 'bugs', ...names, '--score', '--worker', ...limits]
    const child = spawn(program, words, { stdio: ['ignore', 'pipe', 'inherit'] })
    for await (const line of createInterface({ input: child.stdout })) report(JSON.parse(line))
  })
  await Promise.all(workers)
}
