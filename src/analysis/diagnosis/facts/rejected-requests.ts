import { hostPortOf, isLocalAddress, isLoopbackAddress } from '../../../base/address.ts'
import { REDACTED, redactText } from '../../../base/text/redact.ts'
import { truncate } from '../../../base/text/truncate.ts'
import type { ClientRequest, EtcdctlCommand, Fact, RunFacts } from './facts.ts'
import { etcdAt, findMachineByUrl, lastEtcdOn, mainClusterId, membersOf } from './members.ts'
import { computeQuorum } from './quorum.ts'
import { hasPort } from './reachability.ts'
import { eventsOf } from './records.ts'

/** The only error that etcdctl prints when no endpoint responds. */
export const ETCDCTL_TIMEOUT = /context deadline exceeded/

/** Formats an etcdctl command line, without passwords and with at most 40 characters of arguments. */
export const formatCommand = ({ args }: Pick<EtcdctlCommand, 'args'>): string => {
  const text = redactText(args.join(' ')).replace(/(?<=\buser add \S+?:)\S+/, REDACTED)
  return `etcdctl ${truncate(text, 40)}`
}

/**
 * Returns the etcdctl commands that failed with a specific error, each with the machine that it was
 * sent to.
 */
export const findCommandErrors = (
  facts: RunFacts,
): readonly (Fact & { readonly machine: string; readonly command: EtcdctlCommand })[] =>
  facts.failedCommands
    .filter(({ output }) => !ETCDCTL_TIMEOUT.test(output))
    .map((command) => {
      const { at, seq, endpoints, via } = command
      return { at, seq, machine: findMachineByUrl(facts, endpoints[0] ?? '') ?? via, command }
    })

/**
 * Converts etcdctl timeouts into failed requests, where the endpoint was blocked or nothing
 * listened on it.
 */
export const findUnreachableCommands = (facts: RunFacts): readonly ClientRequest[] =>
  facts.failedCommands.flatMap((command): readonly ClientRequest[] => {
    const { at, seq, id, label, via, output, endpoints } = command
    const [url = ''] = endpoints
    const machine = findMachineByUrl(facts, url) ?? via
    const start = etcdAt(facts, machine, command)
    const listeners = start?.config.clientListen.filter((address) =>
      isLocalAddress(url)
        ? isLocalAddress(address)
        : via === machine || !isLoopbackAddress(address),
    )
    const isBlocked = facts.blocked.get(via)?.has(hostPortOf(url)) === true
    const isClosed =
      listeners === undefined ? lastEtcdOn(facts, machine) === undefined : !hasPort(listeners, url)
    const isRefused = isClosed || findSchemeMismatch(facts, { ...command, url }) !== undefined
    // A command that chooses its own endpoints names none.
    if (!ETCDCTL_TIMEOUT.test(output) || url === '' || !(isBlocked || isRefused)) return []
    const failure = isBlocked ? 'dial-timeout' : 'refused'
    return [{ at, seq, id, label, via, method: 'GET', url, requestBody: '', status: null, failure }]
  })

/** Returns a dial of a request that failed because only one side used TLS. */
export const findSchemeMismatch = (
  facts: RunFacts,
  { id, via, url, at }: Pick<ClientRequest, 'id' | 'via' | 'url' | 'at'>,
) =>
  eventsOf(facts, 'dial.tls-failed').find(
    (dial) =>
      dial.machine === via &&
      dial.event.failure === 'scheme-mismatch' &&
      dial.event.address === hostPortOf(url) &&
      dial.at >= (facts.outcomes.get(id)?.sentAt ?? at) &&
      dial.at <= at,
  )

/** Returns the peer URL in a member-add request, or undefined for other requests. */
export const parseAddedPeerUrl = ({
  method,
  url,
  requestBody,
}: ClientRequest): string | undefined =>
  method === 'POST' && /\/v2\/members$/.test(url)
    ? /"(http[^"]+)"/.exec(requestBody)?.[1]
    : undefined

/** Returns the member ID, or a reference such as `$m2`, in a member-remove request. */
export const parseRemovedMember = ({ method, url }: ClientRequest): string | undefined =>
  method === 'DELETE' ? /\/v2\/members\/([^/]+)$/.exec(url)?.[1] : undefined

/**
 * Returns the machine whose addition or removal was rejected, if the cluster has quorum and the
 * change is still outstanding.
 */
export function findRejectedChangeTarget(
  facts: RunFacts,
  request: ClientRequest,
): string | undefined {
  const url = parseAddedPeerUrl(request)
  const clusterId = mainClusterId(facts)
  const { present, needed } = computeQuorum(facts, clusterId)
  const removedId = parseRemovedMember(request)
  if (removedId !== undefined && present.length >= needed) {
    const listed = membersOf(facts, clusterId).find(({ id }) => id === removedId)
    return removedId.startsWith('$')
      ? removedId.slice(1)
      : findMachineByUrl(facts, listed?.url ?? '')
  }
  const isIn = membersOf(facts, clusterId).some((listed) => listed.url === url)
  if (url === undefined || isIn || present.length < needed) return undefined
  return findMachineByUrl(facts, url) ?? request.via
}
