import { seconds } from '../../../base/time.ts'
import type { Action } from '../../../world/runtime/action.ts'
import type { FailedCommand, RunFacts } from '../facts/facts.ts'
import type { Finding } from '../rule.ts'
import { type EtcdFlags, type FixStep, startEtcdAgain, stopEtcd } from './fix.ts'

/** The part of a finding that depends on the etcdctl error. */
export type CommandFinding = Pick<
  Finding,
  'name' | 'causeText' | 'fixText' | 'fixParams' | 'problemKey' | 'fixes'
>

/**
 * Builds an etcdctl action for the same machine and endpoints with different arguments. With the
 * default ID, fix verification treats it as the retry of the failed command.
 */
export const retryCommand = (
  { id, via, endpoints }: FailedCommand,
  args: readonly string[],
  as = `again-${id}`,
): Extract<Action, { readonly kind: 'etcdctl' }> => ({
  kind: 'etcdctl',
  id: `fix:${as}`,
  from: via,
  args,
  input: '',
  endpoints,
  limitUs: null,
})

/**
 * Restarts all members with changed flags. Waits 8 s, because a leader transfers leadership before
 * it exits.
 */
export function restartAllSteps({ starts }: RunFacts, flags: EtcdFlags): readonly FixStep[] {
  const members = starts.filter(({ exit }) => exit === null)
  return [
    ...members.map((start) => ({ afterUs: 0, action: stopEtcd(start) })),
    ...members.map((start) => ({ afterUs: seconds(8), action: startEtcdAgain(start, flags) })),
  ]
}
