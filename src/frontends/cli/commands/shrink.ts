import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { sayDecisions } from '../../../harness/explore/scenario-size.ts'
import { nameShrunk, shrink } from '../../../harness/explore/shrink.ts'
import { serializeScenario } from '../../../harness/scenario/write.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { openScenario } from '../open-scenario.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { checkWritable, writeWhole } from '../write-file.ts'

/** What `etcdsim shrink` was asked. */
export interface ShrinkOptions {
  readonly seed?: string
  readonly bug?: readonly string[]
  readonly to: string
  /** Microseconds of real time. */
  readonly for?: number
}

/** Long enough for a typical storm. */
const USUAL_US = 30_000_000

/** Writes the smallest story that breaks what a failing one breaks. */
export async function shrinkFile(
  word: string,
  options: ShrinkOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { seed, bug: bugs = [], to } = options
  findBugs(bugs)
  const story = await openScenario(word)
  const example = '--to smaller.yaml'
  checkWritable({ path: to, example })
  const deadline = Date.now() + (options.for ?? USUAL_US) / 1000
  const shrunk = shrink(story, {
    ...(seed === undefined ? {} : { seed }),
    bugs,
    isOver: () => Date.now() > deadline,
    onProgress: (decisions, tries) => {
      if (terminal.isErrTerminal)
        terminal.err(`\r\x1b[K${decisions} decisions after ${tries} tries`)
    },
  })
  if (terminal.isErrTerminal) terminal.err('\r\x1b[K')
  const { yaml, files } = serializeScenario(nameShrunk(shrunk, `${word}, seed ${seed ?? story.seed}`))
  writeWhole({ path: to, example }, yaml)
  for (const [name, text] of files) {
    const path = join(dirname(to), name)
    mkdirSync(dirname(path), { recursive: true })
    writeWhole({ path, example }, text)
  }
  const { violation, decisions, tries, isMinimal } = shrunk
  terminal.out(`${violation.claim}\n`)
  const parts = sayDecisions(shrunk.story)
  const left = isMinimal ? 'nothing can be left out' : 'the time was over before it was smallest'
  terminal.out(`${to}: ${decisions} decisions (${parts}); ${left} (${tries} tries).\n`)
  terminal.err(`Run it by \`${terminal.name} run ${to}\`, read it by \`walk ${to} --explain\`.\n`)
  return 0
}
