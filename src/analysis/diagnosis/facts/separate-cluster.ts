import type { TraceEvent } from '../../../world/trace-record.ts'
import { type FactsBuilder, findRunningMember } from './builder.ts'
import type { EtcdStart, RunFacts } from './facts.ts'
import { findIntendedClusters } from './intended.ts'

/**
 * Whether one token is probably a typo of the other: they differ in at most four adjacent
 * characters.
 */
export const isLikelyTypo = (a: string, other: string): boolean => {
  if (a === other || a.length < 8 || Math.abs(a.length - other.length) > 2) return false
  let same = 0
  while (same < a.length && a[same] === other[same]) same += 1
  let tail = 0
  while (tail < a.length - same && a.at(-1 - tail) === other.at(-1 - tail)) tail += 1
  return Math.max(a.length, other.length) - same - tail <= 4
}

/** Returns the token of a discovery URL: its last path segment. */
export const tokenOf = (url: string): string => /([^/]*)\/*$/.exec(url)?.[1] ?? ''

/** Matches the codes of user-data warnings that leave etcd without its discovery URL. */
const WITHOUT_TOKEN = /_(?:NO_DISCOVERY|NO_SETTINGS|OTHER_ETCD|BOTH_ETCDS|UNKNOWN_KEY|WRONG_TYPE)$/

/**
 * Finds members that bootstrapped a separate cluster although they were probably meant to join the
 * others.
 */
function findSeparateBootstraps({ starts, warnings }: RunFacts): readonly EtcdStart[] {
  const initialMembers = starts.filter(({ bootstrapped, exit }) => bootstrapped && exit === null)
  const running = starts.filter(({ clusterId, exit }) => clusterId !== '' && exit === null)
  const isEachAlone = new Set(running.map(({ clusterId }) => clusterId)).size === running.length
  const isMisconfigured = ({ machine, config }: EtcdStart): boolean =>
    warnings.some(
      ({ machine: own, issueCode: code, data }) =>
        own === machine &&
        (config.discovery === ''
          ? WITHOUT_TOKEN.test(code)
          : code.endsWith('_SET_TWICE') && String(data.variable).startsWith('ETCD_DISCOVERY')),
    )
  const lost = initialMembers.filter(isMisconfigured)
  // If only some members are misconfigured, report those and not the rest.
  const isKnown = lost.length > 0 && lost.length < initialMembers.length
  return initialMembers.filter((start, index) => {
    if (isKnown && !isMisconfigured(start)) return false
    const token = tokenOf(start.config.discovery)
    return initialMembers.some((other, position) => {
      if (other.clusterId === start.clusterId || other.machine === start.machine) return false
      if (isMisconfigured(start) && !isMisconfigured(other)) return true
      // Among equally configured members, the one that bootstrapped first has the intended cluster.
      if (position > index) return false
      const known = tokenOf(other.config.discovery)
      if (token === '' || known === '') return isMisconfigured(start) && isMisconfigured(other)
      // A member that has never served clients is reported as waiting instead.
      if (known === token && start.servingSince !== null) return true
      return isLikelyTypo(known, token) || isEachAlone
    })
  })
}

/**
 * Replaces the cluster ID in an event if an unrelated cluster has the same ID.
 *
 * The ID is derived from the configuration, so single-member clusters with identical settings, such
 * as the defaults, share one.
 */
export function disambiguateClusterId(
  builder: FactsBuilder,
  event: TraceEvent,
  machine: string,
): TraceEvent {
  if (!('clusterId' in event)) return event
  const { clusterId } = event
  const isOther = (start: EtcdStart): boolean =>
    start.bootstrapped && start.clusterId === clusterId && start.machine !== machine
  if (event.kind === 'cluster.bootstrapped' && event.memberIds.length === 1) {
    // `--force-new-cluster` continues the existing cluster.
    const isForced =
      findRunningMember(builder, machine, event.name)?.config.traits.includes(
        'force-new-cluster',
      ) === true
    if (!isForced && builder.starts.some(isOther)) {
      builder.clusterIdOverrides.set(`${machine} ${clusterId}`, `${clusterId} ${machine}`)
    }
  }
  const own =
    builder.clusterIdOverrides.size === 0
      ? undefined
      : builder.clusterIdOverrides.get(`${machine} ${clusterId}`)
  return own === undefined ? event : { ...event, clusterId: own }
}

/**
 * Among the machines that are meant to form one cluster, finds the members that serve clients in a
 * cluster other than the oldest one that is serving.
 */
export function findSeparateClusters(facts: RunFacts): readonly EtcdStart[] {
  const serving = facts.starts.filter(
    ({ exit, servingSince, clusterId }) =>
      exit === null && servingSince !== null && clusterId !== '',
  )
  const bootstraps = findSeparateBootstraps(facts)
  if (bootstraps.length > 0 || new Set(serving.map(({ clusterId }) => clusterId)).size < 2)
    return bootstraps
  return findIntendedClusters(facts).flatMap((group) => {
    const own = serving.filter(({ machine }) => group.includes(machine))
    const oldest = facts.starts.find(({ clusterId }) =>
      own.some((start) => start.clusterId === clusterId),
    )
    return own.filter(({ clusterId }) => clusterId !== oldest?.clusterId)
  })
}
