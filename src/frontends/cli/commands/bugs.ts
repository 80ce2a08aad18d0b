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
}

/** What a search has come to. */
interface Score {
  /** How many bugs are found. */
  readonly count: number
  /** Decisions of the smallest stories that show them, in any order; of those that are as small as can be. */
  readonly sizes: readonly number[]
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
  const calm = named.filter(({ fuzzExemption }) => fuzzExemption !== undefined)
  for (const { name, fuzzExemption } of calm) out(`not looked for: ${name}: ${fuzzExemption}\n`)
  const chosen = named.filter((bug) => !calm.includes(bug))
  const jobs = again === undefined ? 1 : Math.min(options.jobs ?? cores, chosen.length)
  const { count, sizes } = await (jobs > 1
    ? scoreElsewhere(chosen, jobs, options, terminal)
    : scoreHere(chosen, options, terminal))
  const median = [...sizes].sort((one, other) => one - other)[Math.floor(sizes.length / 2)]
  const small =
    median === undefined ? '' : `; median of ${sizes.length} shrunk stories: ${median} decisions`
  out(`${count} of ${chosen.length} planted bugs found${small}\n`)
  return count === chosen.length ? 0 : 1
}

function scoreHere(
  chosen: readonly InjectedBug[],
  { most = 1000, for: forUs = Number.POSITIVE_INFINITY }: BugsOptions,
  { out, name: program }: Terminal,
): Score {
  const deadline = Date.now() + forUs / 1000
  const isOver = (): boolean => Date.now() > deadline
  const sizes: number[] = []
  let count = 0
  for (const { bug, found, storms } of scoreBugs(chosen, { most, isOver })) {
    const name = bug.name.padEnd(26)
    if (found === null) {
      out(`missed  ${name} after ${storms} storms\n`)
      continue
    }
    count += 1
    const until = Math.min(deadline, Date.now() + SHRINKS_MS)
    const shrunk = shrinkScored(bug, found.seed, { isOver: () => Date.now() > until })
    if (shrunk.isMinimal) sizes.push(shrunk.decisions)
    const size = shrunk.isMinimal ? `${shrunk.decisions} decisions` : 'not yet small'
    const repeat = `${program} run ${found.word} --seed ${found.seed} --bug ${bug.name}`
    const rule = sayRule(found.violation.rule)
    out(`found   ${name} after ${storms} storms, by ${rule}, ${size}: ${repeat}\n`)
  }
  return { count, sizes }
}

/** The same in several processes of this command, each with its share of the bugs. */
async function scoreElsewhere(
  chosen: readonly InjectedBug[],
  jobs: number,
  { most = 1000, for: forUs }: BugsOptions,
  { again: [program = '', ...first] = [], out }: Terminal,
): Promise<Score> {
  const limits = ['--most', `${most}`, ...(forUs === undefined ? [] : ['--for', `${forUs}us`])]
  const scores = Array.from({ length: jobs }, async (_, job) => {
    const names = chosen.filter((_, place) => place % jobs === job).map(({ name }) => name)
    const words = [...first, 'bugs', ...names, '--score', '--jobs', '1', ...limits]
    const child = spawn(program, words, { stdio: ['ignore', 'pipe', 'inherit'] })
    const lines: string[] = []
    for await (const line of createInterface({ input: child.stdout })) {
      if (/^(found|missed) /.test(line)) out(`${line}\n`)
      lines.push(line)
    }
    return lines
  })
  const lines = (await Promise.all(scores)).flat()
  const sizes = lines.flatMap((line) => {
    const [, size] = /^found .*, (\d+) decisions: /.exec(line) ?? []
    return size === undefined ? [] : [Number(size)]
  })
  return { count: lines.filter((line) => line.startsWith('found ')).length, sizes }
}
