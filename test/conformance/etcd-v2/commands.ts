import { decimalId } from '../../../src/etcd/server/ids.ts'
import type { PlannedStep } from '../../../src/world/runtime/config.ts'
import { exchangeAt, recordedRequest, requestStep } from './external-request.ts'
import type { EtcdctlOperation, Recording } from './recording.ts'
import { MEMBERS_PATH, type MemberBody, PUT_PATH } from './remote-calls.ts'
import { COMMAND_PACE_MS, COMMAND_START_MS } from './rules.ts'
import { hostName } from './topology.ts'

const LIMIT_MS = 20_000
const PEER_PORT = 2380
/** Source: etcd v3.4.23, etcdserver/api/etcdhttp/peer.go, peerMemberPromotePrefix. */
const PROMOTE_PATH = '/members/promote/'

/** A request of the second version. */
interface Request {
  readonly method: string
  readonly path: string
  readonly body?: string
}

/** The requests that a call of the command line caused. */
export function commandSteps(
  recording: Recording,
  operation: EtcdctlOperation,
): readonly PlannedStep[] {
  const { requests = [], calls = [] } = operation
  const beginMs = operation.t_ms + COMMAND_START_MS
  return [
    ...requests.flatMap((request, position) => {
      const recorded = request.id === undefined ? undefined : exchangeAt(recording, request.id)
      if (recorded === undefined) return derived(recording, operation, position)
      const url = `http://${addressOf(recording, recorded.to)}${recorded.path}`
      return [requestStep({ ...recordedRequest(recorded), id: String(request.id), url })]
    }),
    ...calls.flatMap((call) => {
      const request = equivalentOf(call, operation.argv)
      if (request === undefined) return []
      const url = `http://${addressFor(recording, operation, request)}${request.path}`
      const headers = { 'Content-Type': 'application/json' }
      const id = commandId(operation.id)
      const limitMs = LIMIT_MS
      return [requestStep({ ...request, id, atMs: beginMs, url, headers, limitMs })]
    }),
  ]
}

/** Name of the answer to the remote call of a command. */
export function commandId(command: number): string {
  return `command ${command}`
}

/** E2: the request that has the effect of a remote call; undefined when nothing enters the log. */
export function equivalentOf(call: string, argv: readonly string[]): Request | undefined {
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
      return { method: 'POST', path: `${PROMOTE_PATH}${decimalId(subject)}` }
    case 'Cluster/MemberRemove':
      return { method: 'DELETE', path: `${MEMBERS_PATH}/${subject}`, body }
    case 'Cluster/MemberUpdate':
      return { method: 'PUT', path: `${MEMBERS_PATH}/${subject}`, body }
    default:
      return undefined
  }
}

/** Only a leader knows whether a learner keeps up: others pass the call on to its peer port. */
function addressFor(recording: Recording, operation: EtcdctlOperation, { path }: Request): string {
  if (!path.startsWith(PROMOTE_PATH)) return addressOf(recording, targetOf(recording, operation))
  const won = recording.expectedRandom.elections.filter(({ t_ms: tMs }) => tMs <= operation.t_ms)
  return `${recording.topology.machines[won.at(-1)?.winner ?? '']?.ip ?? ''}:${PEER_PORT}`
}

/** A request that was not recorded: that client's habits are known, not whom it asked. */
function derived(
  recording: Recording,
  operation: EtcdctlOperation,
  position: number,
): readonly PlannedStep[] {
  const request = operation.requests?.[position]
  if (request === undefined) return []
  const atMs = operation.t_ms + COMMAND_START_MS + position * COMMAND_PACE_MS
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
      limitMs: LIMIT_MS,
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
