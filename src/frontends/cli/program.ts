import { Command, CommanderError, type Option } from 'commander'
import { SimError } from '../../base/errors.ts'
import { InterruptedError } from '../../base/interruption.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import { builtinScenarios, packageVersion } from '../../harness/files/package.ts'
import { defineCommands } from './command-definitions.ts'
import { type ExitCode, resolveOutputWidth, type Terminal } from './terminal.ts'

/**
 * Parses the arguments with Commander and runs the selected command. Usage errors are printed and
 * return 2.
 * @throws {SimError} for any other invalid input.
 */
export async function runProgram(args: readonly string[], terminal: Terminal): Promise<ExitCode> {
  let code: ExitCode = 0
  const program = createProgram(terminal, (exitCode) => {
    code = exitCode
  })
  let file: string | undefined
  program.hook('preAction', (_, command) => {
    file = command.args[0]
  })
  try {
    await program.parseAsync([...args], { from: 'user' })
    return code
  } catch (thrown) {
    // Commander has already printed the help text or the usage error.
    if (thrown instanceof CommanderError) return thrown.exitCode === 0 ? 0 : 2
    if (file !== undefined && !(thrown instanceof SimError || thrown instanceof InterruptedError))
      (await import('./saved-trace.ts')).blameEditedTrace(file, thrown)
    throw thrown
  }
}

function createProgram(terminal: Terminal, setExitCode: (code: ExitCode) => void): Command {
  const program = new Command('etcdsim')
    .description(
      'A deterministic etcd cluster simulator. Without a command, prints a walkthrough in which ' +
        'three machines boot, discover each other and bootstrap a cluster.',
    )
    // Commander's default usage terms are so long that they leave no room for the descriptions.
    .configureHelp({ subcommandTerm: formatCommandTerm })
    .exitOverride()
    .configureOutput({
      writeOut: terminal.out,
      writeErr: terminal.err,
      outputError: (text, write) => write(`${text.trimEnd()} [CLI_BAD_COMMAND]\n`),
      getOutHelpWidth: () => resolveOutputWidth(terminal, undefined),
      getErrHelpWidth: () => resolveOutputWidth(terminal, undefined),
    })
    .showHelpAfterError(`Run \`${terminal.name} --help\` to list the commands and options.`)
    .addHelpText('after', HELP_FOOTER)
  // Without `passThroughOptions`, a mistyped command that is followed by options would be reported
  // as an unknown option instead of an unknown command.
  program
    .option('--version', 'print the version and exit')
    .allowExcessArguments()
    .passThroughOptions()
  program.action(async (options) => {
    const [arg] = program.args
    if (arg !== undefined) return failUnknownCommand(program, arg, terminal)
    if (options.version === true) {
      terminal.out(`${packageVersion()}\n`)
      return
    }
    const { walkCommand } = await import('./walk/command.ts')
    setExitCode(await walkCommand('new-cluster', { pause: true }, terminal))
  })
  defineCommands({ program, terminal, setExitCode })
  rejectOverriddenOptions(program)
  return program
}

/**
 * Makes it a usage error to give an option again if that would discard its earlier value, as
 * Commander does silently. An option that collects its values in a list discards nothing.
 */
function rejectOverriddenOptions(command: Command): void {
  const given = new Map<string, Option>()
  for (const option of command.options) {
    const key = option.attributeName()
    command.on(`option:${option.name()}`, () => {
      const earlier = given.get(key)
      given.set(key, option)
      if (earlier === undefined || Array.isArray(command.getOptionValue(key))) return
      if (earlier !== option)
        command.error(
          `error: option '${option.flags}' cannot be used with option '${earlier.flags}'`,
        )
      if (option.required || option.optional)
        command.error(
          `error: option '${option.flags}' is given twice, but takes one value. Remove one, or run the command once for each value.`,
        )
    })
  }
  for (const subcommand of command.commands) rejectOverriddenOptions(subcommand)
}

/** Formats a command's name and first argument for the command list. */
function formatCommandTerm(command: Command): string {
  if (command.commands.length > 0) return `${command.name()} <VIEW> <FILE>`
  const usage = command.registeredArguments.slice(0, 1).map((argument) => {
    const arg = `${argument.name()}${argument.variadic ? '...' : ''}`
    return argument.required ? `<${arg}>` : `[${arg}]`
  })
  return [command.name(), ...usage].join(' ')
}

/** Views and options that users try as commands, each with the command line that does what they want. */
const SUGGESTIONS: ReadonlyMap<string, string> = new Map([
  ['state', 'inspect state FILE'],
  ['reach', 'inspect reach FILE'],
  ['journal', 'inspect journal FILE'],
  ['trace', 'inspect trace FILE'],
  ['shrink', 'run FILE --shrink'],
  ['bugs', 'list bugs'],
])

/** Exits with a usage error, and suggests the closest command if there is one. */
function failUnknownCommand(program: Command, arg: string, terminal: Terminal): never {
  const commands = program.commands.map((command) => command.name())
  const closest = findClosestName(arg, [...commands, ...SUGGESTIONS.keys()])
  const isScenario = /[./\\]/.test(arg) || builtinScenarios().includes(arg)
  const suggestion = isScenario
    ? `walk ${arg}`
    : (SUGGESTIONS.get(arg) ?? SUGGESTIONS.get(closest ?? '') ?? closest)
  const hint = suggestion && `\n(Did you mean \`${terminal.name} ${suggestion}\`?)`
  return program.error(`error: unknown command '${arg}'${hint ?? ''}`)
}

const HELP_FOOTER = `
FILE is a path or the name of a built-in scenario, such as new-cluster.
walk, inspect journal and inspect trace also accept a file from run --trace.
Exit codes: 0 success, 1 failed or interrupted, 2 invalid input,
3 internal error or out of memory.`
