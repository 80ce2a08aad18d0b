import { type Micros, ms, seconds } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { Message } from '../../../api/schema.ts'
import { NOBODY } from '../../../auth/permission.ts'
import { ROOT } from '../../../auth/store.ts'
import {
  beginCounting,
  byTimeLeft,
  dueNote,
  endCounting,
  planNote,
  renewLease,
  secondsLeft,
} from '../../../lease/lessor.ts'
import { tellRoutine } from '../../../shared/emit.ts'
import { say } from '../../logger.ts'
import { proposeOperation } from '../../raft/propose.ts'
import type { ApiMember } from '../state.ts'
import { proposeAlone } from './propose.ts'
import { untilNext } from './stream.ts'

/** The timer of the leader's next look for leases whose time is over. */
export const LEASE_TIMER = 'lease-rounds'

/** Source: etcd v3.4.23, lease/lessor.go, runLoop; expiredLeaseRetryInterval; leaseRevokeRate. */
const ROUND_US = ms(500)
const RETRY_US = seconds(3)
const MAX_ENDS = 500

/**
 * Renews a lease on the member that counts: its whole seconds, 0 when it is unknown, and undefined when its time is
 * over: then the end is under way, and the answer waits for it.
 *
 * Source: etcd v3.4.23, lease/lessor.go, Renew.
 */
export function renewHere(server: ApiMember, id: string, system: System): number | undefined {
  const lease = server.backend.leases.byId.get(id)
  if (lease === undefined) return 0
  if (lease.endsUs <= system.monotonic()) return undefined
  renewLease(lease, system.monotonic())
  // What was noted does not hold any more.
  if (lease.noted.seconds > 0) noteAll(server, [{ id, remainingTtl: 0 }], system)
  const { ttlSeconds } = lease
  const { name } = server.config
  const clockUs = system.monotonic()
  tellRoutine(system, { kind: 'lease.renewed', name, lease: id, ttlSeconds, clockUs })
  return lease.ttlSeconds
}

/** What a lease has left, as the member that counts sees it. */
export function timeToLive(
  { backend }: ApiMember,
  id: string,
  hasKeys: boolean,
  system: System,
): { readonly ttl: number; readonly grantedTtl: number; readonly keys: readonly string[] } {
  const lease = backend.leases.byId.get(id)
  if (lease === undefined) return { ttl: -1, grantedTtl: 0, keys: [] }
  const ttl = secondsLeft(lease, system.monotonic())
  return { ttl, grantedTtl: lease.ttlSeconds, keys: hasKeys ? [...lease.keys].sort() : [] }
}

/**
 * This member begins to count the time of leases, or ceases to. It begins when it has applied the first entry of its
 * own term.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, applyEntryNormal and run.
 */
export function followLeadership(server: ApiMember, system: System): void {
  const { backend, leadership, raft, applied, config, calls } = server
  const { leases } = backend
  const isCounting = leadership.isOwn && applied.term === raft.term
  if (isCounting !== leases.isCounting) {
    calls.leasesSeen = -1
    calls.ending.clear()
    const extraUs = config.electionTicks * config.tickUs
    if (isCounting) {
      const clockUs = system.monotonic()
      const { renewsLeases: isRenewed } = server.rules.member
      beginCounting(leases, clockUs, { extraUs, isRenewed })
      const { name, v3 } = config
      if (v3.checkpoints !== 'none') {
        for (const lease of leases.byId.values()) planNote(lease, clockUs)
      }
      tellRoutine(system, { kind: 'lease.renewed', name, lease: null, ttlSeconds: 0, clockUs })
    } else endCounting(leases)
  }
  // Leases that were renewed end later: the next round finds out. Only new ones can end sooner.
  if (isCounting && leases.digest !== calls.leasesSeen) armRound(server, system)
}

/** The round in which the next lease ends; rounds are counted from the start of the process. */
function armRound({ backend, serving, calls }: ApiMember, system: System): void {
  const now = system.monotonic()
  calls.leasesSeen = backend.leases.digest
  let soonestUs = Number.POSITIVE_INFINITY
  for (const { id, endsUs, notedNextUs } of backend.leases.byId.values()) {
    const askedUs = calls.ending.get(id)
    const dueUs = askedUs === undefined ? endsUs : askedUs + RETRY_US
    soonestUs = Math.min(soonestUs, dueUs, notedNextUs)
  }
  if (soonestUs === Number.POSITIVE_INFINITY) {
    system.clearTimer(LEASE_TIMER, 0)
    return
  }
  const atUs = Math.max(soonestUs, now)
  system.setTimer(LEASE_TIMER, 0, atUs - now + untilNext(atUs - serving.processStartUs, ROUND_US))
}

/** Proposes the end of the leases whose time is over, all at once: none waits for the others. */
export function onLeaseTimer(server: ApiMember, system: System): void {
  const { backend, calls, config } = server
  const { leases, users } = backend
  if (!leases.isCounting) return
  const now: Micros = system.monotonic()
  const due = byTimeLeft(leases).filter(({ id, endsUs }) => {
    const askedUs = calls.ending.get(id)
    return endsUs <= now && (askedUs === undefined || askedUs + RETRY_US <= now)
  })
  for (const { id } of due.slice(0, MAX_ENDS)) {
    calls.ending.set(id, now)
    const { name } = server.config
    tellRoutine(system, { kind: 'lease.expired', name, lease: id, clockUs: now })
    const operation = { kind: 'lease-revoke', request: { id } } as const
    const purpose = { kind: 'v3', task: { kind: 'end-lease', id } } as const
    const waiting = { exchange: 0, purpose, startedUs: now }
    // Keys of all users hang on leases.
    const asker = users.isEnabled ? { user: ROOT, revision: users.revision } : NOBODY
    proposeOperation(server, { asker, operation }, waiting, system)
  }
  if (config.v3.checkpoints !== 'none') noteDue(server, now, system)
  armRound(server, system)
}

/** Source: etcd v3.4.23, lease/lessor.go, maxLeaseCheckpointBatchSize. */
const MAX_NOTES = 1000

/** Notes in the log what long leases have left. Source: lease/lessor.go, checkpointScheduledLeases. */
function noteDue(server: ApiMember, now: Micros, system: System): void {
  const due: Note[] = []
  for (const lease of server.backend.leases.byId.values()) {
    const remainingTtl = dueNote(lease, now)
    if (remainingTtl !== undefined) due.push({ id: lease.id, remainingTtl })
  }
  for (let from = 0; from < due.length; from += MAX_NOTES) {
    noteAll(server, due.slice(from, from + MAX_NOTES), system)
  }
}

type Note = Message<'LeaseCheckpoint'>

function noteAll(server: ApiMember, checkpoints: readonly Note[], system: System): void {
  const operation = { kind: 'lease-checkpoint', request: { checkpoints } } as const
  proposeAlone(server, operation, system)
}

/** The end of a lease has come to nothing. Source: etcdserver/server.go, run. */
export function sayNotEnded(id: string, why: string, system: System): void {
  const hex = BigInt.asUintN(64, BigInt(id)).toString(16).padStart(16, '0')
  say(system, 'W', 'etcdserver', `failed to revoke ${hex} ("${why}")`)
}
