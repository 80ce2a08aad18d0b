import { type Command, Option } from 'commander'
import { EXPORTS } from '../../harness/run/view/formats.ts'
import {
  bugOption,
  collect,
  helpHint,
  parseMoment,
  parsePort,
  parseTime,
  parseWidth,
  seedOption,
} from './option-parsers.ts'
import type { ExitCode, Terminal } from './terminal.ts'

/** Told how a command ended. */
export type Ended = (code: ExitCode) => void

/** The commands that show one run: `walk`, `journal`, `state`, `reach`, `trace`, and `schema`. */
export function describeViews(program: Command, terminal: Terminal, ended: Ended): void {
  describeWalk(program, terminal, ended)
  describeJournal(program, terminal, ended)
  describeState(program, terminal, ended)
  describeReach(program, terminal, ended)
  describeTrace(program, terminal, ended)
  describeSchema(program, terminal)
}

function describeWalk(program: Command, terminal: Terminal, ended: Ended): void {
  program
    .command('walk')
    .description('narrate a scenario, step by step, with a lane for each machine')
    .showHelpAfterError(helpHint(terminal, 'walk', 'new-cluster'))
    .allowExcessArguments(false)
    .argument('[FILE]', 'without it: all stories, and what they teach')
    .option('--no-pause', 'print it at once, in a terminal too')
    .option('--cast <FILE>', 'write it as an asciicast in virtual time (- for standard output)')
    .option('--all', 'show how a cluster comes to be, where it is well known, too')
    .option('--explain', 'say what the document states and what real etcd does')
    .option('--width <COLUMNS>', 'columns to fill', parseWidth)
    .option('--ascii', 'keep to ASCII characters')
    .addOption(
      new Option('--color <WHEN>', 'colours').choices(['auto', 'always', 'never']).default('auto'),
    )
    .addOption(seedOption())
    .addOption(bugOption())
    .action(async (file: string | undefined, options) => {
      const { walk } = await import('./walk/command.ts')
      ended(await walk(file, options, terminal))
    })
}

function describeTrace(program: Command, terminal: Terminal, ended: Ended): void {
  program
    .command('trace')
    .description('print the events of a run, one JSON object per line, or as a diagram')
    .showHelpAfterError(helpHint(terminal, 'trace', 'new-cluster'))
    .allowExcessArguments(false)
    .argument('<FILE>')
    .addOption(
      new Option('--format <FORMAT>', 'format')
        .choices(['ndjson', 'mermaid', ...EXPORTS])
        .default('ndjson'),
    )
    .option('--from <TIME>', 'events from this time of the run on, e.g. 7d', parseTime)
    .option('--to <TIME>', 'events up to this time, included', parseTime)
    .option(
      '--only <KIND>',
      "events of this kind, or of all such as 'raft.*' (repeatable)",
      collect,
    )
    .addOption(seedOption())
    .addOption(bugOption())
    .action(async (file: string, options) => {
      const { trace } = await import('./commands/trace.ts')
      ended(await trace(file, options, terminal))
    })
}

function describeJournal(program: Command, terminal: Terminal, ended: Ended): void {
  program
    .command('journal')
    .description('print what journalctl shows on a machine')
    .showHelpAfterError(helpHint(terminal, 'journal', 'new-cluster --machine m1 -u etcd'))
    .argument('<FILE>')
    .argument('[FIELD=VALUE...]', 'lines of a program, e.g. _EXE=/usr/bin/coreos-cloudinit')
    .option('--machine <NAME>', 'the machine; may be left out where there is only one')
    .option('-u, --unit <UNIT>', 'lines of a unit and about it (repeatable)', collect)
    .option('-t, --identifier <NAME>', 'lines of an identifier (repeatable)', collect)
    .option('--since <TIME>', 'lines from then on: 7s, or "2014-08-10 00:00:07"', parseMoment)
    .option('--until <TIME>', 'lines up to then, included', parseMoment)
    .addOption(seedOption())
    .addOption(bugOption())
    .action(async (file: string, fields: string[], options) => {
      const { journal } = await import('./commands/journal.ts')
      ended(await journal(file, fields, options, terminal))
    })
}

function describeState(program: Command, terminal: Terminal, ended: Ended): void {
  describeMoment(program, 'state')
    .description('show what every member knows at a moment: leader, log, members, keys')
    .showHelpAfterError(helpHint(terminal, 'state', 'leader-partition --at 35s'))
    .action(async (file: string, options) => {
      const { state } = await import('./commands/state.ts')
      ended(await state(file, options, terminal))
    })
}

function describeReach(program: Command, terminal: Terminal, ended: Ended): void {
  describeMoment(program, 'reach')
    .description('ask every registered address by curl from every machine, and say why not')
    .showHelpAfterError(helpHint(terminal, 'reach', 'leader-partition --at 40s'))
    .option('--port <PORT>', 'this port instead of the peer and client ports', parsePort)
    .action(async (file: string, options) => {
      const { reach } = await import('./commands/reach.ts')
      ended(await reach(file, options, terminal))
    })
}

/** A command that looks at one moment of a run, with the options that all of them take. */
function describeMoment(program: Command, name: string): Command {
  return program
    .command(name)
    .allowExcessArguments(false)
    .argument('<FILE>')
    .option('--at <TIME>', "the moment; the scenario's end when left out", parseTime)
    .option('--json', 'print one JSON object')
    .option('--width <COLUMNS>', 'columns to fill', parseWidth)
    .option('--ascii', 'keep to ASCII characters')
    .addOption(
      new Option('--color <WHEN>', 'colours').choices(['auto', 'always', 'never']).default('auto'),
    )
    .addOption(seedOption())
    .addOption(bugOption())
}

/** The command `new`. */
export function describeNew(program: Command, terminal: Terminal, ended: Ended): void {
  program
    .command('new')
    .description('write a first scenario of your own, with its user-data')
    .showHelpAfterError(helpHint(terminal, 'new', 'my-story.yaml'))
    .allowExcessArguments(false)
    .argument('<FILE>')
    .option('--from <STORY>', 'the story that it is a copy of: a packaged one, or a file')
    .addOption(new Option('--empty', 'one write, one expectation, no narration').conflicts('from'))
    .addOption(
      new Option('--plain', 'as --empty, of three etcd 3.4 with --initial-cluster').conflicts([
        'from',
        'empty',
      ]),
    )
    .action(async (file: string, options) => {
      const { makeNew } = await import('./commands/new.ts')
      ended(await makeNew(file, options, terminal))
    })
}

function describeSchema(program: Command, terminal: Terminal): void {
  program
    .command('schema')
    .description('print the JSON Schema of scenario files, for editors')
    .allowExcessArguments(false)
    .action(async () => {
      const { scenarioJsonSchema } = await import('../../harness/scenario/schema.ts')
      terminal.out(`${JSON.stringify(scenarioJsonSchema(), null, 2)}\n`)
    })
}
