import type { Command } from 'commander'
import type { Ended } from './describe-views.ts'
import {
  bugOption,
  helpHint,
  parseControlPort,
  parsePace,
  parseTime,
  seedOption,
} from './option-parsers.ts'
import type { Terminal } from './terminal.ts'

/** The command that opens the page: `play`. */
export function describePlay(program: Command, terminal: Terminal, ended: Ended): void {
  program
    .command('play')
    .description('open the playground: stories as films that can be stopped, rewound and broken')
    .showHelpAfterError(helpHint(terminal, 'play', 'new-cluster'))
    .allowExcessArguments(false)
    .argument('[FILE]')
    .option('--port <PORT>', 'port on 127.0.0.1; 0 for any free one', parseControlPort, 7380)
    .option('--no-open', 'only tell the address')
    .option('--save <FILE>', 'write the page into a file, which opens without a server')
    .addOption(seedOption())
    .action(async (file: string | undefined, options) => {
      const { play } = await import('./commands/playground.ts')
      ended(await play(file, options, terminal))
    })
}

/** The command that puts real ports in front of a run: `serve`. */
export function describeServe(program: Command, terminal: Terminal, ended: Ended): void {
  program
    .command('serve')
    .description('let real clients talk to a simulated cluster, on loopback')
    .showHelpAfterError(helpHint(terminal, 'serve', 'new-cluster-v2-discovery'))
    .allowExcessArguments(false)
    .argument('[FILE]', 'three healthy members of etcd 3.4 if left out')
    .option(
      '--pace <PACE>',
      'real, N times as fast, or manual: time passes on wish',
      parsePace,
      parsePace('real'),
    )
    .option(
      '--at <TIME>',
      'begin at this time of the run; when its machines are up if left out',
      parseTime,
    )
    .option('--base <ADDRESS>', 'first three numbers of the addresses', '127.0.0')
    .option('--control <PORT>', 'port of /_sim; 0 for any free one', parseControlPort, 7379)
    .option('--json', 'tell where everything is as one line of JSON')
    .option('--record <FILE>', 'at the end, save all that was done as a scenario')
    .addOption(seedOption())
    .addOption(bugOption())
    .action(async (file: string | undefined, options) => {
      const { serve } = await import('./commands/serve.ts')
      ended(await serve(file, options, terminal))
    })
}
