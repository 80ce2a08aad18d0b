import { type Command, Option } from 'commander'
import type { Ended } from './describe-views.ts'
import {
  bugOption,
  helpHint,
  parseBail,
  parseJobs,
  parseTime,
  seedOption,
} from './option-parsers.ts'
import type { Terminal } from './terminal.ts'

/** The commands that look for trouble: `shrink`, `report`, `check` and `bugs`. */
export function describeExplore(program: Command, terminal: Terminal, ended: Ended): void {
  program
    .command('shrink')
    .description('make the smallest story that still breaks the same rule')
    .showHelpAfterError(helpHint(terminal, 'shrink', 'storm:3.4 --seed 17'))
    .allowExcessArguments(false)
    .argument('<FILE>', 'a story that fails, or storms such as storm:3.4 with a seed')
    .option('--to <FILE>', 'where the story goes', 'shrunk.yaml')
    .option('--for <TIME>', 'end the search after this time, e.g. 1m', parseTime)
    .addOption(seedOption())
    .addOption(bugOption())
    .action(async (file: string, options) => {
      const { shrinkFile } = await import('./commands/shrink.ts')
      ended(await shrinkFile(file, options, terminal))
    })
  program
    .command('report')
    .description('one report of a job from the parts that `run --resume` has written')
    .showHelpAfterError(helpHint(terminal, 'report', 'out'))
    .argument('<DIR|FILE...>')
    .action(async (paths: string[]) => {
      const { report } = await import('./commands/merge-reports.ts')
      ended(report(paths, terminal))
    })
  program
    .command('check')
    .description('linearizability of recorded histories of registers: EDN, JSON or a log of Jepsen')
    .showHelpAfterError(helpHint(terminal, 'check', 'history.edn'))
    .argument('<HISTORY...>')
    .action(async (files: string[]) => {
      const { check } = await import('./commands/check-history.ts')
      ended(check(files, terminal))
    })
  program
    .command('bugs')
    .description('list the planted bugs; with --score, look for each of them by storms')
    .showHelpAfterError(helpHint(terminal, 'bugs', '--score --for 10m'))
    .argument('[NAME...]', 'bugs; all when left out')
    .option('--score', 'how many storms it takes until each is found')
    .option('--most <N>', 'storms for each bug, at most; 1000 when left out', parseBail)
    .option('--for <TIME>', 'end the search after this time, e.g. 10m', parseTime)
    .option('--jobs <N>', 'look in so many processes; one for each core when left out', parseJobs)
    .addOption(new Option('--worker').hideHelp())
    .action(async (names: string[], options) => {
      const { bugs } = await import('./commands/bugs.ts')
      ended(await bugs(names, options, terminal))
    })
}
