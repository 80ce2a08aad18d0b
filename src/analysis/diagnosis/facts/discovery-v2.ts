import type { RefusalReason } from '../../../etcd/discovery/event.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { isEtcd } from '../../../world/trace/is-etcd.ts'

/** A machine with etcd 3.4 that its token did not let in, as an onlooker knows it. */
export interface V2Refusal {
  readonly machine: string
  readonly token: string
  readonly reason: RefusalReason
  /** Machines that began a cluster under the token, in that order; they may have gone since. */
  readonly founders: readonly string[]
  /** Whether one of them runs at that moment. */
  readonly isFounderAlive: boolean
  /** Numbers of the events that show it, rising. */
  readonly evidence: readonly number[]
}

interface Founder {
  readonly machine: string
  readonly token: string
  readonly seq: number
}

/** All refusals of sized discovery in a run, in their order; nothing of edition 0.4. */
export function v2Refusals(events: readonly Recorded[]): readonly V2Refusal[] {
  const machinesOf04 = new Set(events.filter(isAboutState).map(({ machine }) => machine))
  const alive = new Set<string>()
  const founders: Founder[] = []
  const found: V2Refusal[] = []
  for (const { machine, seq, event } of events) {
    if (machine === null) continue
    if (event.kind === 'server.listening') alive.add(machine)
    if (isEnd(event)) alive.delete(machine)
    if (event.kind === 'cluster.bootstrapped' && event.token !== null) {
      alive.add(machine)
      founders.push({ machine, token: event.token, seq })
    }
    if (event.kind !== 'discovery.failed' || machinesOf04.has(machine)) continue
    const { token, reason } = event
    const own = founders.filter((founder) => founder.token === token)
    found.push({
      machine,
      token,
      reason,
      founders: own.map((founder) => founder.machine),
      isFounderAlive: own.some((founder) => alive.has(founder.machine)),
      evidence: [...own.map((founder) => founder.seq), seq],
    })
  }
  return found
}

/** Only etcd 0.4 has to do with a token's `_state`. */
const isAboutState = ({ event }: Recorded): boolean =>
  event.kind === 'discovery.state-created' || event.kind === 'discovery.state-found'

function isEnd(event: Recorded['event']): boolean {
  if (event.kind === 'process.exited') return isEtcd(event.program)
  return event.kind === 'machine.crashed' || event.kind === 'machine.powered-off'
}

/** Whether the cluster of the token is gone, and the machine is no member of it that comes back. */
export const isOfGoneCluster = ({ founders, isFounderAlive }: V2Refusal): boolean =>
  founders.length > 0 && !isFounderAlive
