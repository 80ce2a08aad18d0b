import { seconds } from '../../../base/time.ts'
import type { ClientRequest, Fact, Listed, RunFacts, Start } from './facts.ts'
import { hostOf, isLoopback, membersOf, ownerOf, placeOf, portOf, runningOn } from './members.ts'

/** Whether only its own machine reaches what listens there. */
export const isHidden = (place: string): boolean => /^(?:127\.0\.0\.1|localhost)(?::|$)/.test(place)

/** Whether another machine reaches a member at the address on the list. */
export function isFound(
  { addresses }: RunFacts,
  { url }: Pick<Listed, 'url'>,
  { machine, config }: Start,
): boolean {
  const places = config.peerListen.filter((place) => portOf(place) === portOf(url))
  const isOwn = addresses.get(machine)?.includes(hostOf(url)) === true
  return !isLoopback(url) && isOwn && places.some((place) => !isHidden(place))
}

/** The same where other machines are in its cluster; alone it only has to listen there. */
export function isHeard(facts: RunFacts, listed: Pick<Listed, 'url'>, start: Start): boolean {
  const { machine, clusterId, config } = start
  const others = facts.starts.some((one) => one.clusterId === clusterId && one.machine !== machine)
  if (others) return isFound(facts, listed, start)
  return config.peerListen.some((place) => portOf(place) === portOf(listed.url))
}

/** A firewall keeps two members from each other in one direction: it works, and their journals are full of it. */
export function blockedIn(
  facts: RunFacts,
  clusterId: string,
): readonly (Fact & { readonly machine: string; readonly to: string })[] {
  const isServing = (machine: string): boolean =>
    (runningOn(facts, machine)?.serving ?? null) !== null
  return membersOf(facts, clusterId).flatMap(({ url }) =>
    [...facts.blocked].flatMap(([machine, places]) => {
      const bar = places.get(placeOf(url))
      const to = ownerOf(facts, url)
      if (bar?.why !== 'firewall' || to === undefined) return []
      if (!isServing(machine) || !isServing(to)) return []
      return [{ at: bar.at, seq: bar.seq, machine, to }]
    }),
  )
}

/** It was too late for its cluster and passes requests on, and no member of it runs any more. */
export function isProxyOfNobody({ edition, starts, now, down }: RunFacts, start: Start): boolean {
  const { end, serving, clusterId, config, machine } = start
  const isProxy = serving !== null && clusterId === '' && config.discovery !== ''
  if (edition !== '3.4' || !isProxy || end !== null || down.has(machine)) return false
  if (now - serving < seconds(25)) return false
  const members = starts.filter(
    (one) => one.clusterId !== '' && one.config.discovery === config.discovery,
  )
  return members.length > 0 && members.every((one) => one.end !== null)
}

/**
 * Where a call could not get to, `host:port`; undefined when nothing barred it. A member of 0.4 sends clients on to the
 * leader, and that one may be out of reach.
 */
export function blockedPlace(
  { blocked, edition }: RunFacts,
  { via, url }: ClientRequest,
): string | undefined {
  const places = [...(blocked.get(via)?.keys() ?? [])]
  const place = placeOf(url)
  if (places.includes(place)) return place
  return edition === '0.4' ? places.find((one) => portOf(one) === portOf(place)) : undefined
}
