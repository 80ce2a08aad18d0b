import type { DiscoveryFailureReason } from '../../../etcd/shared/discovery-event.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

/**
 * A failed v2 discovery attempt (etcd 3.4), with global knowledge that the machine itself lacks.
 */
export interface FailedV2Discovery {
  readonly machine: string
  readonly token: string
  readonly reason: DiscoveryFailureReason
  /** The machines that bootstrapped with the token, in order. They may have stopped since. */
  readonly initialMembers: readonly string[]
  /** Whether any initial member is running when the attempt fails. */
  readonly isInitialMemberAlive: boolean
  /** Sequence numbers of the supporting events, in ascending order. */
  readonly evidence: readonly number[]
}

interface InitialMember {
  readonly machine: string
  readonly token: string
  readonly seq: number
}

/** Returns the failed v2 discovery attempts in trace order. Skips machines that run etcd 0.4. */
export function findFailedV2Discoveries(
  events: readonly TraceRecord[],
): readonly FailedV2Discovery[] {
  const machinesOf04 = new Set(events.filter(isStateKeyEvent).map(({ machine }) => machine))
  const alive = new Set<string>()
  const initialMembers: InitialMember[] = []
  const found: FailedV2Discovery[] = []
  for (const { machine, seq, event } of events) {
    if (machine === null) continue
    if (event.kind === 'server.listening') alive.add(machine)
    if (isEtcdStopped(event)) alive.delete(machine)
    if (event.kind === 'cluster.bootstrapped' && event.token !== null) {
      alive.add(machine)
      initialMembers.push({ machine, token: event.token, seq })
    }
    if (event.kind !== 'discovery.failed' || machinesOf04.has(machine)) continue
    const { token, reason } = event
    const own = initialMembers.filter((bootstrapper) => bootstrapper.token === token)
    found.push({
      machine,
      token,
      reason,
      initialMembers: own.map((bootstrapper) => bootstrapper.machine),
      isInitialMemberAlive: own.some((bootstrapper) => alive.has(bootstrapper.machine)),
      evidence: [...own.map((bootstrapper) => bootstrapper.seq), seq],
    })
  }
  return found
}

/** Only etcd 0.4 uses the `_state` key. */
const isStateKeyEvent = ({ event }: TraceRecord): boolean =>
  event.kind === 'discovery.state-created' || event.kind === 'discovery.state-found'

function isEtcdStopped(event: TraceRecord['event']): boolean {
  if (event.kind === 'process.exited') return isEtcd(event.program)
  return event.kind === 'machine.crashed' || event.kind === 'machine.powered-off'
}

/** Whether the token has bootstrapped a cluster and none of its initial members is running. */
export const isStaleV2Token = ({
  initialMembers,
  isInitialMemberAlive,
}: FailedV2Discovery): boolean => initialMembers.length > 0 && !isInitialMemberAlive
