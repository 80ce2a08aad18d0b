import type { Task } from './command-step.ts'
import type { FlagTable } from './flags.ts'

/** A command as it was typed, and where. All texts are bytes. */
export interface Typed {
  /** Without the command's own name. */
  readonly args: readonly string[]
  readonly flags: ReadonlyMap<string, string>
  readonly input: string
  /** `host:port` of the members that are asked. */
  readonly endpoints: readonly string[]
  /** Id of the lease that the command would be granted, decimal: others can name it beforehand. */
  readonly ownLease: string
  /** Runs another program of the machine; its words are what was typed behind the command's own. */
  readonly execute: (words: readonly string[]) => Task
}

/** One command of `etcdctl`. */
export interface Command {
  readonly flags: FlagTable
  readonly run: (typed: Typed) => Task
}

/** Whether a switch is on. */
export const isOn = ({ flags }: Pick<Typed, 'flags'>, name: string): boolean =>
  flags.get(name) === 'true'

/** A number as Go reads it, as decimal text; or Go's complaint. Source: Go 1.19, strconv/atoi.go. */
export type NumberReading = { readonly number: string } | { readonly complaint: string }

/** Reads a whole number of 64 bits. @param sign Whether it may have one. */
export function readNumber(
  text: string,
  base: 10 | 16,
  sign: 'signed' | 'unsigned',
): NumberReading {
  const name = sign === 'signed' ? 'ParseInt' : 'ParseUint'
  const refuse = (why: string) => ({ complaint: `strconv.${name}: parsing "${text}": ${why}` })
  const digits = base === 16 ? '[0-9a-fA-F]+' : '\\d+'
  const found = new RegExp(`^(${sign === 'signed' ? '[+-]?' : ''})(${digits})$`).exec(text)
  if (found === null) return refuse('invalid syntax')
  const [, minus, figures] = found
  const size = BigInt(base === 16 ? `0x${figures}` : `${figures}`)
  const number = minus === '-' ? -size : size
  const bits = sign === 'signed' ? BigInt.asIntN(64, number) : BigInt.asUintN(64, number)
  return bits === number ? { number: String(number) } : refuse('value out of range')
}

/** An id as `etcdctl` prints it: hexadecimal. */
export const hexOf = (decimal: string): string => BigInt.asUintN(64, BigInt(decimal)).toString(16)

/** The same of a lease: with leading zeros. */
export const leaseHex = (decimal: string): string => hexOf(decimal).padStart(16, '0')
