import { type Command, Option } from 'commander'
import { STORM_KINDS } from '../../harness/fuzz/names.ts'
import type { Ended } from './describe-views.ts'
import {
  bugOption,
  helpHint,
  parseBail,
  parseJobs,
  parseReporter,
  parseSeeds,
  parseShard,
  parseTime,
  seedOption,
} from './option-parsers.ts'
import { REPORTERS } from './reporters/reporter.ts'
import type { Terminal } from './terminal.ts'

/** The command `run`. */
export function describeRun(program: Command, terminal: Terminal, ended: Ended): void {
  const command = program
    .command('run')
    .description('run scenarios and check what they expect')
    .showHelpAfterError(helpHint(terminal, 'run', 'scenarios'))
    .argument('[FILE|DIR...]', 'scenario files, names, or folders of them')
    .option('--packaged', 'the stories that come with etcdsim')
    .option('--failed <FILE>', 'what failed in an earlier report, written by --reporter json=FILE')
    .addOption(
      new Option('--storms <KIND>', 'faults and clients that each seed makes up anew')
        .choices(STORM_KINDS)
        .conflicts(['watch', 'update']),
    )
    .addOption(seedOption())
    .addOption(
      new Option('--seeds <A..B>', 'one run for each whole number from A to B')
        .argParser(parseSeeds)
        .conflicts('seed'),
    )
  describeExtent(command)
  describeOutput(command)
  command
    .option('--watch', 'run again whenever a scenario or its user-data change')
    .option('--update', 'write status, body, members, registry and store as they were found')
    .addOption(bugOption())
    .action(async (files: string[], options) => {
      const { run } = await import('./run/command.ts')
      ended(await run(files, options, terminal))
    })
}

/** How much is run, and by how many. */
function describeExtent(command: Command): void {
  command
    .option('--shard <I/N>', 'one of N equal parts of all runs', parseShard)
    .option('--jobs <N>', 'work in so many processes; one for each core when left out', parseJobs)
    .option('--resume <FILE>', 'write finished runs to this file, and make none twice')
    .option('--bail <N>', 'end after so many failures', parseBail)
    .option('--for <TIME>', 'begin no further run after this time, e.g. 20m', parseTime)
    .option('--twice', 'run each twice, and tell the first event in which the two differ')
}

/** What is told, and where. */
function describeOutput(command: Command): void {
  command
    .addOption(
      new Option(
        '--reporter <NAME[=FILE]>',
        `${REPORTERS.join(', ')}; to a file if wanted (repeatable)`,
      ).argParser(parseReporter),
    )
    .option('--trace <DIR>', 'write an NDJSON trace of each run to this folder')
    .addOption(
      new Option('--trace-of <RUNS>', 'which runs leave a trace').choices(['all', 'failed']),
    )
    .option('--against <DIR>', 'compare each run with its trace from an earlier version')
}
