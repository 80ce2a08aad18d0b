import type { TraceEvent } from '../../../world/trace/event.ts'
import { type FactsBuilder, memberOn } from './builder.ts'
import type { RunFacts, Start } from './facts.ts'

/** Whether two tokens were meant to be one: they differ in up to four digits, side by side. */
export const isAlmost = (one: string, other: string): boolean => {
  if (one === other || one.length < 8 || Math.abs(one.length - other.length) > 2) return false
  let same = 0
  while (same < one.length && one[same] === other[same]) same += 1
  let tail = 0
  while (tail < one.length - same && one.at(-1 - tail) === other.at(-1 - tail)) tail += 1
  return Math.max(one.length, other.length) - same - tail <= 4
}

/** The token of a discovery URL. */
export const tokenOf = (url: string): string => /([^/]*)\/*$/.exec(url)?.[1] ?? ''

/** Flaws by which an etcd does not get the token that it was to have. */
const WITHOUT_TOKEN = /_(?:NO_DISCOVERY|NO_SETTINGS|OTHER_ETCD|BOTH_ETCDS|UNKNOWN_KEY|WRONG_TYPE)$/

/** Members that were to be in a cluster with others, and have founded one of their own. */
export function strayed({ starts, flaws }: RunFacts): readonly Start[] {
  const founders = starts.filter(({ founded, end }) => founded && end === null)
  const running = starts.filter(({ clusterId, end }) => clusterId !== '' && end === null)
  const isEachAlone = new Set(running.map(({ clusterId }) => clusterId)).size === running.length
  const isAstray = ({ machine, config }: Start): boolean =>
    flaws.some(
      ({ machine: own, code, data }) =>
        own === machine &&
        (config.discovery === ''
          ? WITHOUT_TOKEN.test(code)
          : code.endsWith('_SET_TWICE') && String(data.variable).startsWith('ETCD_DISCOVERY')),
    )
  const lost = founders.filter(isAstray)
  // Whoever has lost the way is apart from the others, and not they from it.
  const isKnown = lost.length > 0 && lost.length < founders.length
  return founders.filter((start, place) => {
    if (isKnown && !isAstray(start)) return false
    const token = tokenOf(start.config.discovery)
    return founders.some((other, turn) => {
      if (other.clusterId === start.clusterId || other.machine === start.machine) return false
      if (isAstray(start) && !isAstray(other)) return true
      // Of several that are alike the first one is where the others should be.
      if (turn > place) return false
      const known = tokenOf(other.config.discovery)
      if (token === '' || known === '') return isAstray(start) && isAstray(other)
      // Who has not served anybody yet waits, and that is told.
      if (known === token && start.serving !== null) return true
      return isAlmost(known, token) || isEachAlone
    })
  })
}

/**
 * Whoever founds a cluster of one with the settings of another machine, such as none, has its cluster's id, too, and
 * nothing else in common with it: its cluster gets a name of its own.
 */
export function ofOwnCluster(
  builder: FactsBuilder,
  event: TraceEvent,
  machine: string,
): TraceEvent {
  if (!('clusterId' in event)) return event
  const { clusterId } = event
  const isOther = (start: Start): boolean =>
    start.founded && start.clusterId === clusterId && start.machine !== machine
  if (event.kind === 'cluster.bootstrapped' && event.members.length === 1) {
    // Whoever is forced to go on alone goes on with the cluster that it was in.
    const isForced =
      memberOn(builder, machine, event.name)?.config.traits.includes('forced') === true
    if (!isForced && builder.starts.some(isOther)) {
      builder.alone.set(`${machine} ${clusterId}`, `${clusterId} ${machine}`)
    }
  }
  const own = builder.alone.size === 0 ? undefined : builder.alone.get(`${machine} ${clusterId}`)
  return own === undefined ? event : { ...event, clusterId: own }
}
