import type * as z from 'zod'
import type { EtcdVersion } from '../../../base/version.ts'
import type { Fault, Action } from '../../../world/runtime/action.ts'
import type { MachineConfig } from '../../../world/runtime/config.ts'
import type { Path } from '../issues.ts'
import { checkMachine, type Resolving } from '../resolve/context.ts'
import type { WrittenFiles } from '../written-files.ts'

/** The intervention of a kind. */
export type Of<K extends Action['kind']> = Extract<Action, { readonly kind: K }>

/** One step while it is given its meaning. */
export interface Step {
  readonly into: Resolving
  /** Up to and including the step's own word. */
  readonly path: Path
  /** Names the response. */
  readonly name: string
}

/** What words lean on when they are written. */
export interface StepWriting {
  readonly edition: EtcdVersion
  readonly machines: readonly MachineConfig[]
  readonly beside: WrittenFiles
}

/** A word of steps: how it is spelled, and what it means. */
export interface Reading<S extends z.ZodType> {
  /** What stands behind the word. */
  readonly schema: S
  /** What is done. Mistakes are reported to the step, and something is given all the same. */
  readonly read: (step: Step, said: z.output<S>) => Action | readonly Action[]
}

/** A word with the way back from what it means. */
interface Word<S extends z.ZodType, I extends Action> extends Reading<S> {
  /** Only a machine's name where that says all: then one step can name several machines. */
  readonly write: (does: I, writing: StepWriting) => z.input<S>
}

/** A word for what is done in a moment. */
export const act = <S extends z.ZodType, I extends Exclude<Action, Fault>>(
  word: Word<S, I>,
) => ({ ...word, isFault: false }) as const

/** A word for what has an end: the step can say `lasts`, and `as` names it for `heal`. */
export const fault = <S extends z.ZodType, I extends Fault>(word: Word<S, I>) =>
  ({ ...word, isFault: true }) as const

/** A word that is short for another one, by which its meaning is written. */
export const short = <S extends z.ZodType>(word: Reading<S>) => word

/** One intervention for each machine of a name or a list of names. */
export function forEachMachine(
  step: Step,
  names: string | readonly string[],
  make: (machine: string) => Action,
): readonly Action[] {
  if (typeof names === 'string') {
    checkMachine(step.into, step.path, names)
    return [make(names)]
  }
  return names.map((machine, position) => {
    checkMachine(step.into, [...step.path, position], machine)
    return make(machine)
  })
}
