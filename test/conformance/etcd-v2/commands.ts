import { formatDecimalId } from '../../../src/etcd/server/ids.ts'
import type { ScheduledStep } from '../../../src/world/config.ts'
import { exchangeAt, recordedRequest, requestStep } from './external-request.ts'
import type { EtcdctlOperation, Recording } from './recording.ts'
import { COMMAND_REQUEST_INTERVAL_MS, COMMAND_START_MS } from './rules.ts'
import { hostName } from './topology.ts'
import { MEMBERS_PATH, type MemberBody, PUT_PATH } from './v3-rpcs.ts'

const REQUEST_TIMEOUT_MS = 20_000
const PEER_PORT = 2380
/** Source: etcd v3.4.23, etcdserver/api/etcdhttp/peer.go, peerMemberPromotePrefix. */
const PROMOTE_PATH = '/members/promote/'

/** An HTTP request that the driver sends on behalf of etcdctl. */
interface Request {
  readonly method: string
  readonly path: string
  readonly body?: string
}

/** Converts an etcdctl command to the requests that it made. */
export function commandSteps(
  recording: Recording,
  operation: EtcdctlOperation,
): readonly ScheduledStep[] {
  const { requests = [], calls = [] } = operation
  const beginMs = operation.t_ms + COMMAND_START_MS
  return [
    ...requests.flatMap((request, position) => {
      const recorded = request.id === undefined ? undefined : exchangeAt(recording, request.id)
      if (recorded === undefined) return reconstructedSteps(recording, operation, position)
      const url = `http://${addressOf(recording, recorded.to)}${recorded.path}`
      return [requestStep({ ...recordedRequest(recorded), id: String(request.id), url })]
    }),
    ...calls.flatMap((call) => {
      const request = rpcToHttpRequest(call, operation.argv)
      if (request === undefined) return []
      const url = `http://${addressFor(recording, operation, request)}${request.path}`
      const headers = { 'Content-Type': 'application/json' }
      const id = commandId(operation.id)
      const timeoutMs = REQUEST_TIMEOUT_MS
      return [requestStep({ ...request, id, atMs: beginMs, url, headers, timeoutMs })]
    }),
  ]
}

/** Returns the request ID under which a command's RPC is replayed. */
export function commandId(command: number): string {
  return `command ${command}`
}

/**
 * E2: returns the HTTP request that has the same effect as a v3 RPC, or undefined if the RPC
 * appends nothing to the Raft log.
 */
export function rpcToHttpRequest(call: string, argv: readonly string[]): Request | undefined {
  const subject = argv[argv.indexOf('member') + 2] ?? ''
  const peerURLs = /^--peer-urls=(.*)$/m.exec(argv.join('\n'))?.[1]?.split(',') ?? []
  const isLearner = argv.includes('--learner')
  const body = JSON.stringify({ peerURLs, isLearner } satisfies MemberBody)
  switch (call) {
    case 'KV/Put':
      return { method: 'POST', path: PUT_PATH }
    case 'Cluster/MemberAdd':
      return { method: 'POST', path: MEMBERS_PATH, body }
    case 'Cluster/MemberPromote':
      return { method: 'POST', path: `${PROMOTE_PATH}${formatDecimalId(subject)}` }
    case 'Cluster/MemberRemove':
      return { method: 'DELETE', path: `${MEMBERS_PATH}/${subject}`, body }
    case 'Cluster/MemberUpdate':
      return { method: 'PUT', path: `${MEMBERS_PATH}/${subject}`, body }
    default:
      return undefined
  }
}

/**
 * Sends MemberPromote to the leader's peer port, as a follower would: only the leader knows whether
 * a learner has caught up.
 */
function addressFor(recording: Recording, operation: EtcdctlOperation, { path }: Request): string {
  if (!path.startsWith(PROMOTE_PATH)) return addressOf(recording, targetOf(recording, operation))
  const elections = recording.expectedRandom.elections.filter(
    ({ t_ms: tMs }) => tMs <= operation.t_ms,
  )
  return `${recording.topology.machines[elections.at(-1)?.winner ?? '']?.ip ?? ''}:${PEER_PORT}`
}

/**
 * Reconstructs an unrecorded request from etcdctl's known behaviour. Its actual target is unknown.
 */
function reconstructedSteps(
  recording: Recording,
  operation: EtcdctlOperation,
  position: number,
): readonly ScheduledStep[] {
  const request = operation.requests?.[position]
  if (request === undefined) return []
  const atMs = operation.t_ms + COMMAND_START_MS + position * COMMAND_REQUEST_INTERVAL_MS
  const targets =
    request.target === 'each-member'
      ? Object.keys(recording.topology.machines)
      : [targetOf(recording, operation)]
  return targets.map((target) =>
    requestStep({
      id: `${commandId(operation.id)} ${position} ${target}`,
      atMs,
      method: request.method,
      url: `http://${addressOf(recording, target)}${request.path}`,
      timeoutMs: REQUEST_TIMEOUT_MS,
    }),
  )
}

function targetOf(recording: Recording, { argv }: EtcdctlOperation): string {
  const endpoint = argv[argv.indexOf('--endpoints') + 1] ?? ''
  return hostName(recording, /^http:\/\/([\d.]+)/.exec(endpoint)?.[1] ?? '')
}

function addressOf(recording: Recording, host: string): string {
  return `${recording.topology.machines[host]?.ip ?? host}:2379`
}
