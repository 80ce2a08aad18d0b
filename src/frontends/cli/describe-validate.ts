import { type Command, Option } from 'commander'
import { PROVIDER_NAMES } from '../../machine/cloudinit/datasource.ts'
import type { Ended } from './describe-views.ts'
import { helpHint } from './option-parsers.ts'
import type { Terminal } from './terminal.ts'

/** The command `validate`. */
export function describeValidate(program: Command, terminal: Terminal, ended: Ended): void {
  program
    .command('validate')
    .description('find every mistake in user-data or a scenario')
    .showHelpAfterError(helpHint(terminal, 'validate', 'user-data.yaml'))
    .argument('<FILE...>', 'cloud-config (also packed by gzip), Butane or scenario files')
    .addOption(
      new Option('--provider <NAME>', 'whose addresses fill $private_ipv4').choices(PROVIDER_NAMES),
    )
    .option('--strict', 'warnings count as mistakes')
    .addOption(
      new Option(
        '--as-upstream',
        "print the report of coreos-cloudinit's validator or of Butane, and end with its code",
      ).conflicts(['strict', 'provider']),
    )
    .addHelpText('after', '\nPartitions, RAID and LUKS in Butane documents are not checked.')
    .action(async (files: string[], options) => {
      const { validate } = await import('./commands/validate.ts')
      ended(await validate(files, options, terminal))
    })
}
