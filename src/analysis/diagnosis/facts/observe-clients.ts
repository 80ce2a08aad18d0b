import { redactText } from '../../../base/text/redact.ts'
import { seconds } from '../../../base/time.ts'
import type { RequestOutcome } from '../../requests/outcome.ts'
import { isOneOf } from '../one-of.ts'
import type { FactsBuilder, MachineFact } from './builder.ts'
import type { ClientRequest, EtcdctlCommand, Fact } from './facts.ts'
import { parseCommand, parseV2KeyRequest } from './parse-request.ts'
import { ETCDCTL_TIMEOUT, formatCommand } from './rejected-requests.ts'

/** A name such as step-3 is not one that the user gave. */
const labelOf = (id: string, command: string): string => (/^step(-\d+)+$/.test(id) ? command : id)

/** Updates the facts with a finished HTTP request. Ignores the requests of the health check. */
export function observeHttpRequest(
  builder: FactsBuilder,
  { action, http, status, failure, text }: RequestOutcome,
  end: Fact,
): void {
  const { id, from: via } = action
  if (http === null || id.startsWith('health:')) return
  const { method, url, body: requestBody } = http.event
  const label = labelOf(id, redactText(`${method} ${url}`))
  const sent = { at: http.t, seq: http.seq, id, label, via, method, url, requestBody }
  const request: ClientRequest = { ...sent, status, failure }
  if (status === null || status >= 500) builder.failures.push({ ...end, id, label, urls: [url] })
  if (status === null) {
    if (isOneOf(failure, 'refused', 'dial-timeout', 'no-route'))
      recordFailedRequest(builder, request)
    return
  }
  if (status < 300) recordWrite(builder, request, end.at)
  const isChange = method !== 'GET' && /\/v2\/members/.test(url)
  const isRejected = text.startsWith('404 page not found') || (isChange && status >= 500)
  const key = parseV2KeyRequest(url, requestBody)?.key ?? ''
  const isV3OnlyKey =
    method === 'GET' &&
    status === 404 &&
    [key, key.slice(1)].some((name) => builder.writtenKeys.has(`v3 ${name}`))
  if (isRejected || isV3OnlyKey) recordFailedRequest(builder, request)
  else if (status < 500) clearFailedRequests(builder, request)
}

/** Requests with the same client, server and API prefix count as retries of each other. */
const retryKey = ({ via, url }: ClientRequest): string =>
  `${via} ${/^[a-z]+:\/\/[^/]*(?:\/[^/?]*){0,2}/.exec(url)?.[0] ?? url}`

/** Records a failed request, unless an equivalent one is already recorded. */
function recordFailedRequest(builder: FactsBuilder, request: ClientRequest): void {
  if (builder.failedRequests.some((other) => retryKey(other) === retryKey(request))) return
  builder.failedRequests = [...builder.failedRequests, request]
}

/** Discards earlier failures of a request that has now succeeded. */
function clearFailedRequests(builder: FactsBuilder, request: ClientRequest): void {
  if (builder.failedRequests.length === 0) return
  builder.failedRequests = builder.failedRequests.filter(
    (other) => retryKey(other) !== retryKey(request),
  )
}

/** Longer than any write takes in a healthy cluster. */
const SLOW_WRITE_US = seconds(0.5)

function recordWrite(builder: FactsBuilder, request: ClientRequest, respondedAt: number): void {
  const { method, url, requestBody, at, seq, via } = request
  const write = method === 'GET' ? undefined : parseV2KeyRequest(url, requestBody)
  if (write === undefined) return
  const { key, value, ttlSeconds } = write
  builder.writtenKeys.set(`v2 ${key}`, value)
  builder.v2WriteTimes.set(key, respondedAt)
  builder.lastWriteAt = respondedAt
  const durationUs = respondedAt - at
  builder.slowWrite = durationUs < SLOW_WRITE_US ? null : { at, seq, via, durationUs }
  builder.hasLifetimes ||= ttlSeconds !== null
  builder.expiringKeys[ttlSeconds === null ? 'delete' : 'add'](key)
  if (ttlSeconds === null) builder.ttls.delete(key)
  else builder.ttls.set(key, { at, ttlSeconds })
}

/** The leader checks TTLs every 500 ms, so expiry times are approximate. */
const TOLERANCE_US = seconds(1.5)

/** Records a v2 key that expired before its TTL had elapsed. */
export function handleKeyExpired(
  builder: FactsBuilder,
  { key }: { readonly key: string },
  { at, seq }: MachineFact,
): void {
  const write = builder.ttls.get(key)
  if (write === undefined) return
  builder.ttls.delete(key)
  const { ttlSeconds } = write
  const livedUs = at - write.at
  if (seconds(ttlSeconds) - livedUs < TOLERANCE_US) return
  builder.earlyExpiries.push({ at, seq, key, ttlSeconds, livedUs })
}

/** Updates the facts with an etcdctl command that has exited. */
export function observeCommand(
  builder: FactsBuilder,
  { action, exitCode, text: output }: RequestOutcome,
  end: Fact,
): void {
  if (action.kind !== 'etcdctl') return
  const { id, from: via, args, input } = action
  const parsed = parseCommand(action)
  const endpoints = parsed.flags.get('endpoints')?.split(',') ?? action.endpoints
  const label = labelOf(id, formatCommand(action))
  const command = { ...end, ...parsed, id, label, via, args, input, endpoints, output }
  builder.hasLifetimes ||= command.name === 'lease grant'
  if (exitCode === 0) recordSuccess(builder, command)
  // The health check examines the results of its own commands.
  else if (!id.startsWith('health:')) recordFailure(builder, command)
}

function recordSuccess(builder: FactsBuilder, command: EtcdctlCommand): void {
  const { at, id, name, positionals, output } = command
  const [key = '', value = ''] = positionals
  const isHealthCheck = id.startsWith('health:')
  builder.succeededCommands.push(command)
  if (!isHealthCheck) discardEarlierFailures(builder, command)
  if (name === 'put' && !isHealthCheck) {
    builder.writtenKeys.set(`v3 ${key}`, value)
    builder.lastWriteAt = at
  }
  if (name === 'get' && output === '' && builder.writtenKeys.has(`v2 /${key.replace(/^\//, '')}`)) {
    builder.failedCommands = [...builder.failedCommands, command]
  }
  if (name === 'member remove') clearFailedRequests(builder, toMemberRemove(command))
  if (name === 'member add') clearFailedRequests(builder, toMemberAdd(command))
}

function recordFailure(builder: FactsBuilder, command: EtcdctlCommand): void {
  const { at, seq, id, label, name, endpoints, output } = command
  if (ETCDCTL_TIMEOUT.test(output))
    builder.failures.push({ at, seq, id, label, urls: endpoints.length === 0 ? [''] : endpoints })
  if (/not enough started members|unhealthy cluster/.test(output)) {
    const request = name === 'member remove' ? toMemberRemove(command) : toMemberAdd(command)
    recordFailedRequest(builder, request)
    return
  }
  discardEarlierFailures(builder, command)
  builder.failedCommands = [...builder.failedCommands, { ...command, output: output.trim() }]
}

/** Discards the failed commands that `command` retries, or whose NOSPACE alarm it disarms. */
function discardEarlierFailures(builder: FactsBuilder, command: EtcdctlCommand): void {
  const isDisarm = command.name === 'alarm disarm'
  builder.failedCommands = builder.failedCommands.filter(
    (other) =>
      commandType(other) !== commandType(command) && !(isDisarm && /space/.test(other.output)),
  )
}

/** Commands of the same type count as retries of each other. */
function commandType({ name }: EtcdctlCommand): string {
  const [verb = ''] = name.split(' ')
  if (isOneOf(verb, 'get', 'watch')) return 'read'
  return isOneOf(verb, 'member', 'lease', 'alarm') ? name : verb
}

/**
 * Converts `member add` to the equivalent v2 members API request, so that the rules handle both
 * alike.
 */
function toMemberAdd(command: EtcdctlCommand): ClientRequest {
  const { at, seq, id, label, via, endpoints, flags } = command
  const url = `${endpoints[0]}/v2/members`
  const requestBody = JSON.stringify({ peerURLs: [flags.get('peer-urls') ?? ''] })
  return { at, seq, id, label, via, method: 'POST', url, requestBody, status: 500, failure: null }
}

function toMemberRemove(command: EtcdctlCommand): ClientRequest {
  const { positionals, endpoints } = command
  const url = `${endpoints[0]}/v2/members/${positionals[0]}`
  return { ...toMemberAdd(command), method: 'DELETE', url, requestBody: '' }
}
