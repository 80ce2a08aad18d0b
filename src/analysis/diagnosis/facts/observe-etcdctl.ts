import type { RequestOutcome } from '../../requests/outcome.ts'
import { isOneOf } from '../one-of.ts'
import type { FactsBuilder } from './builder.ts'
import type { ClientRequest, EtcdctlCommand, Fact } from './facts.ts'
import { clearFailedRequests, recordFailedRequest } from './observe-clients.ts'
import { parseCommand } from './parse-request.ts'
import { ETCDCTL_TIMEOUT } from './rejected-requests.ts'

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
  const command = { ...end, ...parsed, id, via, args, input, endpoints, output }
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
  const { at, seq, id, name, endpoints, output } = command
  if (ETCDCTL_TIMEOUT.test(output)) builder.failures.push({ at, seq, id, url: endpoints[0] ?? '' })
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
  const { at, seq, id, via, endpoints, flags } = command
  const url = `${endpoints[0]}/v2/members`
  const requestBody = JSON.stringify({ peerURLs: [flags.get('peer-urls') ?? ''] })
  return { at, seq, id, via, method: 'POST', url, requestBody, status: 500, failure: null }
}

function toMemberRemove(command: EtcdctlCommand): ClientRequest {
  const { positionals, endpoints } = command
  const url = `${endpoints[0]}/v2/members/${positionals[0]}`
  return { ...toMemberAdd(command), method: 'DELETE', url, requestBody: '' }
}
