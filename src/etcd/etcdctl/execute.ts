import { goQuote } from '../../base/go/quote.ts'
import { type Micros, seconds } from '../../base/time.ts'
import type { Invocation } from './args.ts'
import { parseEtcdctlArgs } from './command-line.ts'
import { chainTask, exitOk, exitWithError, type Task } from './command-step.ts'

/**
 * Runs the subprocess of `etcdctl lock`. Only `etcdctl`, `echo` and `sleep` are simulated.
 *
 * Source: Go 1.19, os/exec; recorded with etcdctl 3.4.23.
 */
export function runSubprocess(
  [program = '', ...args]: readonly string[],
  invocation: Invocation,
): Task {
  if (program === 'echo') return exitOk(`${args.join(' ')}\n`)
  if (program === 'sleep') {
    const [, count = '', unit = 's'] = /^(\d+(?:\.\d+)?)([smhd]?)$/.exec(args[0] ?? '') ?? []
    if (count === '') return exitWithError('exit status 1')
    const us = Math.round(Number(count) * (SLEEP_UNITS[unit || 's'] ?? 0))
    return { kind: 'wait', us, andThen: () => exitOk() }
  }
  if (program !== 'etcdctl') {
    return exitWithError(`exec: ${goQuote(program)}: executable file not found in $PATH`)
  }
  const line = parseEtcdctlArgs(args)
  const task =
    'kind' in line
      ? exitWithError(
          line.kind === 'unknown-command'
            ? `unknown command "${line.name}" for "etcdctl"`
            : `unknown flag: ${line.name}`,
        )
      : line.command.run({ ...invocation, args: line.positionals, flags: line.flags })
  return chainTask(task, (ended) => {
    const errors = `${ended.errors ?? ''}Error: exit status ${ended.code}\n`
    return ended.code === 0 ? ended : { ...ended, code: 1, errors }
  })
}

/** The unit suffixes of `sleep`, in microseconds. */
const SLEEP_UNITS: Readonly<Record<string, Micros>> = {
  s: seconds(1),
  m: seconds(60),
  h: seconds(3600),
  d: seconds(86_400),
}
