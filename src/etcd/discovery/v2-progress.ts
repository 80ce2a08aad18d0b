import { unreachable } from '../../base/unreachable.ts'
import type { System } from '../../sim/host/system.ts'
import { REAL_DISCOVERY_RULES } from './bug-hooks.ts'
import { discoveryToken } from './discovery-url.ts'
import type { DiscoveryEvent } from './event.ts'
import type { Registration } from './v2-decision.ts'
import { judgeRegistrations, parseSize, registrationOf, registrationsIn } from './v2-decision.ts'
import { failed, type SizedOutcome, type SizedTools } from './v2-outcome.ts'
import type { SizedClient, SizedStep } from './v2-request.ts'
import { askList, askSize, askWait, register } from './v2-request.ts'
import type { RegistryAnswer } from './v2-response.ts'

const DISCOVERY = 'discovery'
const PANIC = 'panic: runtime error: invalid memory address or nil pointer dereference'

/** What Go prints first when a program looks into nothing. */
export function panic(): SizedOutcome {
  return { kind: 'panic', line: PANIC }
}

/**
 * Takes the node that an answer shows, and asks the next question or ends.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, joinCluster, getCluster,
 * checkCluster.
 */
export function takeNode(
  client: SizedClient,
  { node, index }: Extract<RegistryAnswer, { kind: 'node' }>,
  tools: SizedTools,
): SizedOutcome | undefined {
  const { step } = client
  switch (step.kind) {
    case 'size': {
      const size = parseSize(node.value)
      if (size === undefined) return failed('discovery: size key is bad', 'bad-size')
      client.step = { kind: 'list', isChecking: step.isChecking, size }
      askList(client, tools.system)
      return undefined
    }
    case 'list':
      client.found = [...registrationsIn(node)]
      tellListed(client, tools.system)
      return afterList(client, step, index, tools)
    case 'registering':
      tellRegistered(client, tools.system)
      client.step = { kind: 'seeing-self', index: node.createdIndex }
      askWait(client, tools.system)
      return undefined
    case 'seeing-self':
      askSize(client, true, tools.system)
      return undefined
    case 'waiting':
      // Whatever happened to a registration counts as one more, also that it is gone.
      client.found.push(registrationOf(node))
      tools.say('N', DISCOVERY, `found peer ${registrationOf(node).id} in the cluster`)
      return waitOn(client, { size: step.size, index: node.modifiedIndex }, tools)
    case 'paused':
      return undefined
    default:
      return unreachable(step)
  }
}

function tellListed({ url, found }: SizedClient, system: System): void {
  const peers = found.map(({ value }) => value)
  tell(system, { kind: 'discovery.peers-listed', token: discoveryToken(url), peers })
}

function tellRegistered({ url: from, registration }: SizedClient, system: System): void {
  const [, name = '', url = ''] = /^([^=]*)=([^,]*)/.exec(registration) ?? []
  tell(system, { kind: 'discovery.registered', token: discoveryToken(from), name, url })
}

function tell(system: System, event: DiscoveryEvent): void {
  system.emit(event)
}

function afterList(
  client: SizedClient,
  { size, isChecking }: Extract<SizedStep, { kind: 'list' }>,
  index: number,
  tools: SizedTools,
): SizedOutcome | undefined {
  const { found, memberId, purpose } = client
  const isJoining = purpose === 'join'
  const { seats } = tools.rules ?? REAL_DISCOVERY_RULES
  const seated = seats(found, size, memberId)
  if (seated === null) {
    // At its first look a proxy only wants to know who fills the cluster.
    const isLeftOut = isJoining || isChecking
    return isLeftOut ? { kind: 'full' } : conclude(found.slice(0, size), size, tools)
  }
  if (!isChecking && isJoining) {
    register(client, tools.system)
    return undefined
  }
  client.found = [...seated]
  for (const registration of client.found) {
    tools.say('N', DISCOVERY, foundLine(client, registration))
  }
  return waitOn(client, { size, index }, tools)
}

function foundLine({ memberId }: SizedClient, { id }: Registration): string {
  return `found ${id === memberId ? 'self' : 'peer'} ${id} in the cluster`
}

/** Source: the same, waitNodes. */
function waitOn(
  client: SizedClient,
  { size, index }: { readonly size: number; readonly index: number },
  tools: SizedTools,
): SizedOutcome | undefined {
  const { found, purpose } = client
  if (found.length < size) {
    const missing = size - found.length
    tools.say('N', DISCOVERY, `found ${found.length} peer(s), waiting for ${missing} more`)
    client.step = { kind: 'waiting', size, index: index + 1 }
    askWait(client, tools.system)
    return undefined
  }
  tools.say('N', DISCOVERY, `found ${size} needed peer(s)`)
  // A member of a cluster without members looks at the first of them; a proxy does not.
  if (size === 0 && purpose === 'join') return panic()
  return conclude(found, size, tools)
}

/** Source: the same, nodesToCluster. */
function conclude(
  found: readonly Registration[],
  size: number,
  { countNames }: SizedTools,
): SizedOutcome {
  const verdict = judgeRegistrations(found, size, countNames)
  switch (verdict.kind) {
    case 'cluster':
      return verdict
    case 'invalid-url':
      return failed('discovery: invalid URL')
    case 'duplicate-name':
      return failed('discovery: found duplicate name', 'duplicate-name')
    default:
      return unreachable(verdict)
  }
}
