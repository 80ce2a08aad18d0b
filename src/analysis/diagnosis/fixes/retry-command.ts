import { seconds } from '../../../base/time.ts'
import type { Action } from '../../../world/runtime/action.ts'
import type { FailedCommand, RunFacts } from '../facts/facts.ts'
import type { Finding } from '../rule.ts'
import { type FixStep, type Flags, startAgain, stopEtcd } from './fix.ts'

/** What is said of a command that was refused. */
export type CommandFinding = Pick<
  Finding,
  'name' | 'sentence' | 'remedy' | 'remedyParams' | 'problemKey' | 'fixes'
>

/** The same command with other words; the trial looks for its answer. */
export const retyped = (
  { id, via, endpoints }: FailedCommand,
  args: readonly string[],
  as = `again-${id}`,
): Extract<Action, { readonly kind: 'etcdctl' }> => ({
  kind: 'etcdctl',
  id: `cure:${as}`,
  via,
  args,
  input: '',
  endpoints,
  limitUs: null,
})

/** Starts all members again with other flags: a leader takes its time to hand over before it ends. */
export function restarting({ starts }: RunFacts, flags: Flags): readonly FixStep[] {
  const members = starts.filter(({ end }) => end === null)
  return [
    ...members.map((start) => ({ afterUs: 0, does: stopEtcd(start) })),
    ...members.map((start) => ({ afterUs: seconds(8), does: startAgain(start, flags) })),
  ]
}
