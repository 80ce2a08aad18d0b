import { goQuote } from '../../base/go/quote.ts'
import { type Micros, seconds } from '../../base/time.ts'
import type { Typed } from './args.ts'
import { readCommandLine } from './command-line.ts'
import { afterwards, complain, done, type Task } from './command-step.ts'

/**
 * Runs a program under a lock. A simulated machine has three that make sense there: `etcdctl` itself, `echo`
 * and `sleep`.
 *
 * Source: Go 1.19, os/exec; recorded with etcdctl 3.4.23.
 */
export function execute([program = '', ...words]: readonly string[], typed: Typed): Task {
  if (program === 'echo') return done(`${words.join(' ')}\n`)
  if (program === 'sleep') {
    const [, count = '', unit = 's'] = /^(\d+(?:\.\d+)?)([smhd]?)$/.exec(words[0] ?? '') ?? []
    if (count === '') return complain('exit status 1')
    const us = Math.round(Number(count) * (SLEEP_UNITS[unit || 's'] ?? 0))
    return { kind: 'wait', us, go: () => done() }
  }
  if (program !== 'etcdctl') {
    return complain(`exec: ${goQuote(program)}: executable file not found in $PATH`)
  }
  const line = readCommandLine(words)
  const task =
    'kind' in line
      ? complain(
          line.kind === 'unknown-command'
            ? `unknown command "${line.name}" for "etcdctl"`
            : `unknown flag: ${line.name}`,
        )
      : line.command.run({ ...typed, args: line.plain, flags: line.flags })
  return afterwards(task, (ended) => {
    const errors = `${ended.errors ?? ''}Error: exit status ${ended.code}\n`
    return ended.code === 0 ? ended : { ...ended, code: 1, errors }
  })
}

/** Microseconds of what `sleep` understands. */
const SLEEP_UNITS: Readonly<Record<string, Micros>> = {
  s: seconds(1),
  m: seconds(60),
  h: seconds(3600),
  d: seconds(86_400),
}
