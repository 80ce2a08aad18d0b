import { type SimTime, seconds } from '../../../base/time.ts'
import { expandIdVariables } from '../../../etcd/etcdctl/id-variables.ts'
import { type RequestOutcome, updateOutcomes } from '../../requests/outcome.ts'
import type { MachineFact } from './builder.ts'
import type { Fact, RunFacts } from './facts.ts'
import {
  type LeaseReport,
  type ParsedCommand,
  parseCommand,
  parseLeaseReport,
  parseV2KeyRequest,
} from './parse-request.ts'

/** A lease or a v2 key that expired earlier or later than its holder intended. */
export interface LifetimeAnomaly extends MachineFact {
  /**
   * `expired`: the key expired although its holder tried to renew it. `reported-expired`: etcdctl
   * said so of the lease, which it also does when only the responses are lost. `extended`: the lease
   * outlived its TTL without being renewed. The holder is `machine`.
   */
  readonly kind: 'expired' | 'reported-expired' | 'extended'
  /** The lease or key, such as `lease 694d7a` or `/leader`. */
  readonly subject: string
  readonly ttlSeconds: number
  /** The grant or the last renewal. */
  readonly renewal: Fact
}

/**
 * How long a lease may outlive its TTL before that counts as an anomaly. One election extends a
 * lease by a second or two, which is normal.
 */
const TOLERANCE_US = seconds(5)

/** The time allowed for the leader to notice an expired lease. The leader checks every 500 ms. */
const EXPIRY_DELAY_US = seconds(1)

type Lifetime = Pick<LifetimeAnomaly, 'machine' | 'ttlSeconds' | 'renewal'>

export const findLifetimeAnomalies = (facts: RunFacts): readonly LifetimeAnomaly[] =>
  facts.hasLifetimes ? [...findLeaseAnomalies(facts), ...findUnrefreshedKeys(facts)] : []

function findLeaseAnomalies({ events }: RunFacts): readonly LifetimeAnomaly[] {
  const outcomes = new Map<string, RequestOutcome>()
  const leases = new Map<string, Lifetime>()
  const found = new Map<string, LifetimeAnomaly>()
  const keys = new LeasedKeys()
  for (const recorded of events) {
    const outcome = updateOutcomes(outcomes, recorded)
    if (outcome?.action.kind !== 'etcdctl') continue
    const { t: at, seq, event } = recorded
    const command = parseCommand(outcome.action)
    if (event.kind === 'etcdctl.started') keys.onStart(command)
    if (event.kind !== 'etcdctl.output' && event.kind !== 'etcdctl.exited') continue
    const isExit = event.kind === 'etcdctl.exited'
    const report = parseLeaseReport(isExit ? event.output : event.text)
    // `etcdctl.exited` repeats the output that the command printed earlier, so do not count those
    // renewals twice.
    if (report?.kind === 'renewed' && !(isExit && outcome.firstOutputAt !== null)) {
      const machine = outcome.action.from
      leases.set(report.lease, { machine, ttlSeconds: report.seconds, renewal: { at, seq } })
    }
    if (report?.kind === 'revoked') leases.delete(report.lease)
    if (outcome.exitCode === 0) keys.onSuccess(command)
    const isFound = outcome.exitCode === 0 && outcome.text.trim() !== ''
    const id = report?.lease ?? (isFound ? keys.findLeaseOfRead(command) : undefined) ?? ''
    const lease = leases.get(id)
    if (lease === undefined || found.has(id)) continue
    const kind = classifyLease(lease, report, outcome.sentAt, at)
    if (kind !== undefined) found.set(id, { ...lease, at, seq, kind, subject: `lease ${id}` })
  }
  return [...found.values()]
}

/**
 * Compares a lease's state, as a command observed it, with the time at which the lease was due to
 * expire.
 * @param report Undefined if the command read a key that is attached to the lease.
 */
function classifyLease(
  { renewal, ttlSeconds }: Lifetime,
  report: LeaseReport | undefined,
  sentAt: SimTime,
  respondedAt: SimTime,
): LifetimeAnomaly['kind'] | undefined {
  const dueAt = renewal.at + seconds(ttlSeconds)
  if (report === undefined) return sentAt - dueAt > EXPIRY_DELAY_US ? 'extended' : undefined
  const overdueUs = respondedAt - dueAt
  if (report.kind === 'expired') return overdueUs > -seconds(1) ? 'reported-expired' : undefined
  // A lease that is within its TTL has not outlived it, however much time it has left.
  if (report.kind !== 'remaining' || overdueUs <= 0) return undefined
  return overdueUs + seconds(report.seconds) > TOLERANCE_US ? 'extended' : undefined
}

/** Tracks which keys `etcdctl put` has attached to which leases. */
class LeasedKeys {
  /** Lease IDs, by key. */
  private readonly leases = new Map<string, string>()

  /** Any write of a key, even one that times out, may detach the key from its lease. */
  onStart({ name, positionals: [key = ''] }: ParsedCommand): void {
    if (name === 'put') this.leases.delete(key)
    if (name === 'txn') this.leases.clear()
  }

  onSuccess({ name, positionals: [key = ''], flags }: ParsedCommand): void {
    const lease = flags.get('lease')
    if (name !== 'put' || lease === undefined) return
    const noMachine = () => undefined
    this.leases.set(key, expandIdVariables(lease, noMachine))
  }

  /** If the command is a linearizable read of one key's current value, returns the key's lease. */
  findLeaseOfRead({ name, positionals, flags }: ParsedCommand): string | undefined {
    const [key = '', rangeEnd] = positionals
    const isPlain = [...flags.keys()].every((flag) => flag === 'print-value-only')
    return name === 'get' && rangeEnd === undefined && isPlain ? this.leases.get(key) : undefined
  }
}

/** Finds v2 keys that expired after an attempt to refresh them had failed. */
function findUnrefreshedKeys({ events, outcomes, failures }: RunFacts): readonly LifetimeAnomaly[] {
  const keys = new Map<string, Lifetime & { hasFailedRefresh: boolean }>()
  const failed = new Set(failures.map(({ id }) => id))
  const found: LifetimeAnomaly[] = []
  for (const { t: at, seq, event } of events) {
    if (event.kind === 'store.expired') {
      const known = keys.get(event.key)
      keys.delete(event.key)
      if (known?.hasFailedRefresh === true)
        found.push({ ...known, at, seq, kind: 'expired', subject: event.key })
    } else if (event.kind === 'client.requested' && failed.has(event.id)) {
      const known = keys.get(parseTtlWrite(outcomes.get(event.id))?.key ?? '')
      if (known !== undefined) known.hasFailedRefresh = true
    } else if (event.kind === 'client.responded' && event.status < 300) {
      const write = parseTtlWrite(outcomes.get(event.id))
      if (write !== undefined) keys.set(write.key, { ...write, hasFailedRefresh: false })
    }
  }
  return found
}

/** Returns undefined unless the request is a PUT of a v2 key with a TTL. */
function parseTtlWrite(
  outcome: RequestOutcome | undefined,
): (Lifetime & { readonly key: string }) | undefined {
  if (outcome?.http?.event.method !== 'PUT') return undefined
  const { t: at, seq, event } = outcome.http
  const { key, ttlSeconds } = parseV2KeyRequest(event.url, event.body) ?? {}
  if (key === undefined || !ttlSeconds) return undefined
  return { key, machine: outcome.action.from, ttlSeconds, renewal: { at, seq } }
}
