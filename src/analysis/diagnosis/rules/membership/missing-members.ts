import { hostOf } from '../../../../base/address.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { lastEtcdOn, runningEtcdOn } from '../../facts/members.ts'
import type { MissingMember, Quorum } from '../../facts/quorum.ts'
import { formatTime } from '../../text.ts'

/** Formats which members are missing and why. Members that are missing for the same reason share a clause. */
export function formatMissing(facts: RunFacts, { missing }: Pick<Quorum, 'missing'>): string {
  const groups = new Map<string, { readonly absence: Absence; readonly machines: string[] }>()
  for (const member of missing) {
    const absence = classifyAbsence(facts, member)
    const key = JSON.stringify(absence)
    const group = groups.get(key) ?? { absence, machines: [] }
    group.machines.push(member.machine ?? hostOf(member.listed.url))
    groups.set(key, group)
  }
  return [...groups.values()]
    .map(
      ({ absence, machines }) =>
        `${formatNameList(machines)} ${formatAbsence(absence, machines.length > 1)}`,
    )
    .join('; ')
}

/**
 * Why a member is missing. `since` is already formatted, so that times that print the same are
 * grouped.
 */
type Absence =
  | { readonly reason: 'never-bootstrapped' }
  | { readonly reason: 'unanswered'; readonly url: string }
  | { readonly reason: 'never-started'; readonly since: string; readonly url: string }
  | { readonly reason: 'exited'; readonly since: string; readonly errorMessage: string }
  | {
      readonly reason:
        | 'other-cluster'
        | 'joining'
        | 'disk-lost'
        | 'partitioned'
        | 'moved'
        | 'paused'
        | 'removed'
        | 'idle'
        | 'down'
      readonly since: string
    }

function classifyAbsence(facts: RunFacts, { machine, listed, reason, at }: MissingMember): Absence {
  const since = formatTime(at)
  if (reason === 'never-bootstrapped' || reason === 'never-started') {
    const tried = lastEtcdOn(facts, machine ?? '')
    const errorMessage =
      tried?.errorMessage ??
      facts.startupFailures.findLast((failure) => failure.machine === machine)?.errorMessage
    if (tried?.exit === null && tried.clusterId !== '') {
      const isJoining =
        reason === 'never-started' &&
        facts.starts.some(
          (other) => other.machine !== machine && other.clusterId === tried.clusterId,
        )
      return { reason: isJoining ? 'joining' : 'other-cluster', since }
    }
    if (errorMessage && tried?.exit?.isExpected !== true)
      return { reason: 'exited', since: formatTime(tried?.exit?.at ?? at), errorMessage }
    if (tried !== undefined || machine === undefined)
      return { reason: 'unanswered', url: listed.url }
  }
  if (reason === 'never-bootstrapped') return { reason }
  if (reason === 'never-started') return { reason, since, url: listed.url }
  if (reason !== 'stopped' && reason !== 'off') return { reason, since }
  const start = facts.starts.findLast(
    (other) => other.machine === machine && other.id === listed.id,
  )
  if (reason === 'stopped' && start?.exit?.isExpected === false && start.errorMessage !== '')
    return { reason: 'exited', since: formatTime(start.exit.at), errorMessage: start.errorMessage }
  return { reason: isUpWithoutEtcd(facts, machine) ? 'idle' : 'down', since }
}

function formatAbsence(absence: Absence, isPlural: boolean): string {
  const [has, was] = isPlural ? ['have', 'were'] : ['has', 'was']
  if (absence.reason === 'never-bootstrapped') return `${has} never been started`
  if (absence.reason === 'unanswered') return `${has} never responded at ${absence.url}`
  const { since } = absence
  switch (absence.reason) {
    case 'other-cluster':
      return `${isPlural ? 'run' : 'runs'} another cluster`
    case 'joining':
      return `${was} added at ${since}, and ${has} not finished joining`
    case 'never-started':
      return `${was} added at ${since}, but nothing has responded at ${absence.url} yet`
    case 'disk-lost':
      return isPlural
        ? `lost their disks at ${since} and have not rejoined`
        : `lost its disk at ${since} and has not rejoined`
    case 'partitioned':
      return `${has} been partitioned from the cluster since ${since}`
    case 'moved':
      return `${has} been unreachable at the peer URL in the member list since ${since}`
    case 'paused':
      return `${has} been paused since ${since}`
    case 'removed':
      return `${was} removed from the cluster at ${since}, so etcd has stopped there`
    case 'exited':
      return `exited unexpectedly at ${since} ("${absence.errorMessage}")`
    case 'idle':
      return `${has} not been running etcd since ${since}`
    case 'down':
      return `${has} been down since ${since}`
  }
}

/** Whether a machine is up but not running etcd. */
export const isUpWithoutEtcd = (facts: RunFacts, machine = ''): boolean =>
  !facts.down.has(machine) && runningEtcdOn(facts, machine) === undefined
