import { unreachable } from '../../../base/unreachable.ts'
import type { System } from '../../../sim/host/system.ts'
import type { DiscoveryEvent } from '../../shared/discovery-event.ts'
import type { LogEvent } from '../../shared/log-event.ts'
import { REAL_DISCOVERY_RULES } from '../bug-hooks.ts'
import { discoveryToken } from '../discovery-url.ts'
import type { Registration } from './decision.ts'
import {
  listRegistrations,
  parseClusterSize,
  registrationsToCluster,
  toRegistration,
} from './decision.ts'
import { failedOutcome, type V2DiscoveryContext, type V2DiscoveryOutcome } from './outcome.ts'
import type { V2DiscoveryClient, V2DiscoveryStep } from './request.ts'
import { registerSelf, requestClusterSize, requestRegistrations, watchRegistry } from './request.ts'
import type { RegistryResponse } from './response.ts'

const LOG_PACKAGE = 'discovery'
const PANIC = 'panic: runtime error: invalid memory address or nil pointer dereference'

/** Returns the outcome for a nil pointer dereference in etcd. */
export function nilPointerPanic(): V2DiscoveryOutcome {
  return { kind: 'panic', line: PANIC }
}

/**
 * Handles a successful response: sends the next request or returns the outcome.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, joinCluster, getCluster,
 * checkCluster.
 */
export function handleRegistryNode(
  client: V2DiscoveryClient,
  { node, index }: Extract<RegistryResponse, { kind: 'node' }>,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { step } = client
  switch (step.kind) {
    case 'size': {
      const size = parseClusterSize(node.value)
      if (size === undefined) return failedOutcome('discovery: size key is bad', 'bad-size')
      client.step = { kind: 'list', isRecheck: step.isRecheck, size }
      requestRegistrations(client, context.system)
      return undefined
    }
    case 'list':
      client.found = [...listRegistrations(node)]
      emitPeersListed(client, context.system)
      return handleList(client, step, index, context)
    case 'registering':
      emitRegistered(client, context.system)
      client.step = { kind: 'watching-self', index: node.createdIndex }
      watchRegistry(client, context.system)
      return undefined
    case 'watching-self':
      requestClusterSize(client, true, context.system)
      return undefined
    case 'waiting':
      // As in etcd, every watch event counts as a new registration, even a deletion.
      client.found.push(toRegistration(node))
      context.log(foundEvent(client, 'peer', toRegistration(node)))
      return waitForPeers(client, { size: step.size, index: node.modifiedIndex }, context)
    case 'backoff':
      return undefined
    default:
      return unreachable(step)
  }
}

function emitPeersListed({ url, found }: V2DiscoveryClient, system: System): void {
  const peers = found.map(({ value }) => value)
  emit(system, { kind: 'discovery.peers-listed', token: discoveryToken(url), peers })
}

function emitRegistered(
  { url: discoveryUrl, registration }: V2DiscoveryClient,
  system: System,
): void {
  const [, name = '', url = ''] = /^([^=]*)=([^,]*)/.exec(registration) ?? []
  emit(system, { kind: 'discovery.registered', token: discoveryToken(discoveryUrl), name, url })
}

function emit(system: System, event: DiscoveryEvent): void {
  system.emit(event)
}

function handleList(
  client: V2DiscoveryClient,
  { size, isRecheck }: Extract<V2DiscoveryStep, { kind: 'list' }>,
  index: number,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { found, memberId, purpose } = client
  const isJoining = purpose === 'join'
  const { selectMembers } = context.rules ?? REAL_DISCOVERY_RULES
  const members = selectMembers(found, size, memberId)
  if (members === null) {
    // A full cluster is not an error on a proxy's first listing: it only needs the member list.
    const isRejected = isJoining || isRecheck
    return isRejected ? { kind: 'full' } : finish(found.slice(0, size), size, context)
  }
  if (!isRecheck && isJoining) {
    registerSelf(client, context.system)
    return undefined
  }
  client.found = [...members]
  for (const registration of client.found) {
    context.log(foundEvent(client, registration.id === memberId ? 'self' : 'peer', registration))
  }
  return waitForPeers(client, { size, index }, context)
}

function foundEvent(
  { endpoint }: V2DiscoveryClient,
  who: 'self' | 'peer',
  { id }: Registration,
): LogEvent {
  return {
    level: 'info',
    msg: `found ${who} from discovery server`,
    fields: { 'discovery-url': endpoint, [who]: id },
    capnslog: [['N', LOG_PACKAGE, `found ${who} ${id} in the cluster`]],
  }
}

/** Watches until `size` members have registered. Source: v2discovery/discovery.go, waitNodes. */
function waitForPeers(
  client: V2DiscoveryClient,
  { size, index }: { readonly size: number; readonly index: number },
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { found, purpose, endpoint } = client
  const fields = { 'discovery-url': endpoint, 'found-peers': found.length }
  if (found.length < size) {
    const missing = size - found.length
    context.log({
      level: 'info',
      msg: 'found peers from discovery server; waiting for more',
      fields: { ...fields, 'needed-peers': missing },
      capnslog: [['N', LOG_PACKAGE, `found ${found.length} peer(s), waiting for ${missing} more`]],
    })
    emit(context.system, { kind: 'discovery.waiting', token: discoveryToken(client.url), missing })
    client.step = { kind: 'waiting', size, index: index + 1 }
    watchRegistry(client, context.system)
    return undefined
  }
  context.log({
    level: 'info',
    msg: 'found all needed peers from discovery server',
    fields,
    capnslog: [['N', LOG_PACKAGE, `found ${size} needed peer(s)`]],
  })
  // With size 0, a joining member accesses the first member of an empty cluster. A proxy does not.
  if (size === 0 && purpose === 'join') return nilPointerPanic()
  return finish(found, size, context)
}

/** Source: v2discovery/discovery.go, nodesToCluster. */
function finish(
  found: readonly Registration[],
  size: number,
  { countNames }: V2DiscoveryContext,
): V2DiscoveryOutcome {
  const result = registrationsToCluster(found, size, countNames)
  switch (result.kind) {
    case 'cluster':
      return result
    case 'invalid-url':
      return failedOutcome('discovery: invalid URL')
    case 'duplicate-name':
      return failedOutcome('discovery: found duplicate name', 'duplicate-name')
    default:
      return unreachable(result)
  }
}
