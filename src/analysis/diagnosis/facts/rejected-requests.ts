import type { ClientRequest, Fact, FailedCommand, RunFacts } from './facts.ts'
import { mainClusterId, membersOf, ownerOf, placeOf, portOf, runningOn } from './members.ts'
import { quorumOf } from './quorum.ts'
import { isHidden } from './reachability.ts'

/** etcdctl says no more than this when nobody answers. */
export const SILENCE = /context deadline exceeded/

/** A command as it was typed, cut short. */
export const commandOf = ({ args }: Pick<FailedCommand, 'args'>): string => {
  const text = args.join(' ')
  return `etcdctl ${text.length > 40 ? `${text.slice(0, 39)}…` : text}`
}

/** Complaints that say what is wrong, each with the machine that was asked. */
export const rejected = (
  facts: RunFacts,
): readonly (Fact & { readonly machine: string; readonly command: FailedCommand })[] =>
  facts.failedCommands
    .filter(({ output }) => !SILENCE.test(output))
    .map((command) => {
      const { at, seq, endpoints, via } = command
      return { at, seq, machine: ownerOf(facts, endpoints[0] ?? '') ?? via, command }
    })

/** Commands to which nobody answered, as the machine that was asked does not listen there. */
export const deafened = (facts: RunFacts): readonly ClientRequest[] =>
  facts.failedCommands.flatMap((command): readonly ClientRequest[] => {
    const { at, seq, id, via, output, endpoints } = command
    const [url = ''] = endpoints
    const machine = ownerOf(facts, url) ?? via
    const start = runningOn(facts, machine)
    const isOpen = start?.config.clientListen.some(
      (place) => portOf(place) === portOf(url) && (via === machine || !isHidden(place)),
    )
    const isBlocked = facts.blocked.get(via)?.has(placeOf(url)) === true
    if (SILENCE.test(output) && isBlocked) {
      const answer = { status: null, failure: 'dial-timeout', body: '' }
      return [{ at, seq, id, via, method: 'GET', url, sent: '', ...answer }]
    }
    const isKnown = facts.starts.some((one) => one.machine === machine)
    if (!SILENCE.test(output) || isOpen === true) return []
    if (start === undefined && isKnown) return []
    const answer = { status: null, failure: 'refused', body: '' }
    return [{ at, seq, id, via, method: 'GET', url, sent: '', ...answer }]
  })

/** The peer URL that somebody wanted to add to the list; undefined for other requests. */
export const newcomerIn = ({ method, url, sent }: ClientRequest): string | undefined =>
  method === 'POST' && /\/v2\/members$/.test(url) ? /"(http[^"]+)"/.exec(sent)?.[1] : undefined

/** The id of the member, or its machine as `$m2`, that somebody wanted to take off the list. */
export const leaverIn = ({ method, url }: ClientRequest): string | undefined =>
  method === 'DELETE' ? /\/v2\/members\/([^/]+)$/.exec(url)?.[1] : undefined

/** The machine that a cluster with a majority did not let in or out, although nothing has changed since. */
export function refusedChange(facts: RunFacts, asked: ClientRequest): string | undefined {
  const url = newcomerIn(asked)
  const clusterId = mainClusterId(facts)
  const { present, needed } = quorumOf(facts, clusterId)
  const leaver = leaverIn(asked)
  if (leaver !== undefined && present.length >= needed) {
    const listed = membersOf(facts, clusterId).find(({ id }) => id === leaver)
    return leaver.startsWith('$') ? leaver.slice(1) : ownerOf(facts, listed?.url ?? '')
  }
  const isIn = membersOf(facts, clusterId).some((listed) => listed.url === url)
  if (url === undefined || isIn || present.length < needed) return undefined
  return ownerOf(facts, url) ?? asked.via
}
