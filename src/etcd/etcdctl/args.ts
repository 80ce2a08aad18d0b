import type { EtcdVersion } from '../../base/version.ts'
import type { Task } from './command-step.ts'
import type { FlagSet } from './flags.ts'
import type { MemberReference } from './id-variables.ts'

/** The parsed arguments and environment of a command. All strings are byte strings. */
export interface Invocation {
  /** Positional arguments, without the command name. */
  readonly args: readonly string[]
  readonly flags: ReadonlyMap<string, string>
  readonly input: string
  /** The version of etcdctl, which is the etcd version of the host that runs it. */
  readonly etcdVersion: EtcdVersion
  /** The members to contact, as `host:port`. */
  readonly endpoints: readonly string[]
  /**
   * The decimal ID to request if the command grants a lease. It is known in advance, so other steps
   * can refer to it.
   */
  readonly leaseId: string
  /** The machine that was named in place of the command's member ID. */
  readonly memberReference: MemberReference | undefined
  /** Runs a subprocess, as in `etcdctl lock NAME COMMAND...`. */
  readonly execute: (args: readonly string[]) => Task
}

/** An `etcdctl` subcommand. */
export interface Command extends FlagSet {
  readonly run: (invocation: Invocation) => Task
}

/** Returns true if a boolean flag is set. */
export const isFlagSet = ({ flags }: Pick<Invocation, 'flags'>, name: string): boolean =>
  flags.get(name) === 'true'

/** Returns the value of an `integer` flag, or 0 if it is absent. */
export const numberFlag = ({ flags }: Pick<Invocation, 'flags'>, name: string): number =>
  Number(flags.get(name) ?? 0)

/**
 * A parsed integer as a decimal string, or Go's error message.
 *
 * Source: Go 1.19, strconv/atoi.go.
 */
export type ParsedInt = { readonly number: string } | { readonly error: string }

/** Parses a 64-bit integer like Go's `ParseInt` (signed) or `ParseUint` (unsigned). */
export function parseGoInt(text: string, base: 10 | 16, sign: 'signed' | 'unsigned'): ParsedInt {
  const name = sign === 'signed' ? 'ParseInt' : 'ParseUint'
  const fail = (reason: string) => ({ error: `strconv.${name}: parsing "${text}": ${reason}` })
  const digits = base === 16 ? '[0-9a-fA-F]+' : '\\d+'
  const match = new RegExp(`^(${sign === 'signed' ? '[+-]?' : ''})(${digits})$`).exec(text)
  if (match === null) return fail('invalid syntax')
  const [, minus, digitText] = match
  const magnitude = BigInt(base === 16 ? `0x${digitText}` : `${digitText}`)
  const number = minus === '-' ? -magnitude : magnitude
  const bits = sign === 'signed' ? BigInt.asIntN(64, number) : BigInt.asUintN(64, number)
  return bits === number ? { number: String(number) } : fail('value out of range')
}
