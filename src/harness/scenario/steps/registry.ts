import type * as z from 'zod'
import type { Fault, Action } from '../../../world/runtime/action.ts'
import { CLIENT_WORDS } from './clients.ts'
import type { Of, StepWriting } from './define-step.ts'
import { DISCOVERY_WORDS } from './discovery.ts'
import { ETCDCTL_WORDS } from './etcdctl.ts'
import { MACHINE_WORDS } from './machines.ts'
import { MEMBER_WORDS } from './members.ts'
import { NETWORK_WORDS } from './network.ts'
import { RELAY_WORDS } from './raw-request.ts'

/** What the word must know that writes a kind of intervention. */
interface Writer<K extends Action['kind']> {
  readonly write: (does: Of<K>, writing: StepWriting) => unknown
  readonly isFault: K extends Fault['kind'] ? true : false
}

/** Every kind of intervention has a word of its name, but for these two. */
type Writers = {
  readonly [K in Exclude<Action['kind'], 'request' | 'tamper-reply'>]: Writer<K>
} & {
  readonly curl: Writer<'request'>
  readonly 'lose-reply': Writer<'tamper-reply'>
  readonly 'delay-reply': Writer<'tamper-reply'>
}

/** Every word of steps: how it is spelled, what it means, and the way back. */
export const STEP_WORDS = {
  ...MACHINE_WORDS,
  ...NETWORK_WORDS,
  ...DISCOVERY_WORDS,
  ...CLIENT_WORDS,
  ...ETCDCTL_WORDS,
  ...RELAY_WORDS,
  ...MEMBER_WORDS,
}

/** The same by what they write: where one is missing here, an intervention has no word. */
const WRITERS: Writers = STEP_WORDS

/** A word of steps. */
export type StepWord = keyof typeof STEP_WORDS

/** What a step can do: exactly one of these keys. */
export const STEP_FIELDS = Object.fromEntries(
  Object.entries(STEP_WORDS).map(([word, { schema }]) => [word, schema.optional()]),
) as { readonly [W in StepWord]: z.ZodOptional<(typeof STEP_WORDS)[W]['schema']> }

/** An intervention as it stands behind `do`. */
export function writeWord(does: Action, writing: StepWriting): object {
  const word = wordFor(does)
  const write: (does: never, writing: StepWriting) => unknown = WRITERS[word].write
  return { [word]: write(does as never, writing) }
}

function wordFor(does: Action): keyof Writers {
  if (does.kind === 'request') return 'curl'
  if (does.kind !== 'tamper-reply') return does.kind
  return does.effect.kind === 'lost' ? 'lose-reply' : 'delay-reply'
}

/** Whether something is done that has an end. */
export const isFault = (does: Action): does is Fault => WRITERS[wordFor(does)].isFault

type Asking = Of<'request' | 'member' | 'etcdctl' | 'relay'>

const ASKING: ReadonlySet<Action['kind']> = new Set<Asking['kind']>([
  'request',
  'member',
  'etcdctl',
  'relay',
])

/** Whether something is done whose answer has a name. */
export const isAsking = (does: Action): does is Asking => ASKING.has(does.kind)
