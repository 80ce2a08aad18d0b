// Rules for requests that use the wrong address or API version, or that the server rejects. Each
// looks at the etcd that was running at the time of the request.

import {
  hostPortOf,
  isLocalAddress,
  isLoopbackAddress,
  portOf,
  schemeOf,
} from '../../../base/address.ts'
import { capabilitiesOf, hasV3Api } from '../../../base/version.ts'
import { expandIdVariables } from '../../../etcd/etcdctl/id-variables.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import type { EtcdctlCommand, Fact, RunFacts } from '../facts/facts.ts'
import {
  addressOf,
  etcdAt,
  findMachineByUrl,
  lastEtcdOn,
  runningEtcdOn,
  versionOn,
} from '../facts/members.ts'
import { parseV2KeyRequest } from '../facts/parse-request.ts'
import { findBlockedAddress, hasPort } from '../facts/reachability.ts'
import { eventsOf } from '../facts/records.ts'
import { findSchemeMismatch, formatCommand } from '../facts/rejected-requests.ts'
import { advice } from '../fixes/fix.ts'
import { type Description, perSymptom } from '../rule.ts'
import { cite, joinStatements, type Statement } from '../statement.ts'
import { formatFault } from '../text.ts'

/** A client connects to a machine that runs etcd, but not at an address on which that listens. */
export const wrongEndpoint = perSymptom(['request-failed'], ({ machine, request }, facts) => {
  const start = etcdAt(facts, machine, request)
  if (start === undefined) return undefined
  const { clientListen, clientUrls, peerListen } = start.config
  const port = portOf(request.url)
  const listeners = clientListen.filter((address) => portOf(address) === port)
  const isPeer = hasPort(peerListen, request.url)
  if (request.failure !== 'refused' && !(isPeer && request.status === 404)) return undefined
  if (listeners.length === 0) {
    const usable = clientUrls.filter((url) => hasPort(clientListen, url))
    return {
      name: 'wrong-port',
      cause: cite(
        request,
        start,
      )`"${request.label}" was sent to port ${port || '80'}${isPeer ? ' (the peer port)' : ''} on ${machine}, but etcd listens for clients on ${clientListen.join(', ')}.`,
      fix: advice(`Use ${usable.join(' or ') || `port ${portOf(clientListen[0] ?? '')}`} instead.`),
      problemKey: port,
    }
  }
  const dial = findSchemeMismatch(facts, request)
  if (dial !== undefined) {
    const isPlain = dial.event.scheme === 'http'
    return {
      name: 'client-scheme-mismatch',
      cause: cite(
        dial,
        request,
      )`"${request.label}" connected to ${dial.event.address} ${isPlain ? 'without' : 'with'} TLS, but etcd on ${machine} listens there ${isPlain ? 'with' : 'without'} it.`,
      fix: advice(
        isPlain ? 'Use an https:// endpoint, with --cacert.' : 'Use an http:// endpoint.',
      ),
      isProven: true,
    }
  }
  const [scheme, own] = [schemeOf(clientUrls[0] ?? ''), `${addressOf(facts, machine)}:${port}`]
  const [listen, advertise] = hasV3Api(facts.etcdVersion)
    ? [`listen-client-urls=${scheme}://0.0.0.0:${port}`, `advertise-client-urls=${scheme}://${own}`]
    : [`bind-addr=0.0.0.0:${port}`, `addr=${own}`]
  if (listeners.every(isLoopbackAddress) && request.via !== machine) {
    return {
      name: 'listens-on-loopback',
      cause: cite(
        start,
      )`etcd on ${machine} listens on ${listeners.join(', ')}, so it is reachable only from ${machine} itself and not from ${request.via}.`,
      fix: advice(`Start it with --${listen} and --${advertise}.`),
      isProven: true,
    }
  }
  if (!isLocalAddress(request.url) || listeners.some(isLocalAddress)) return undefined
  return {
    name: 'listen-address-mismatch',
    cause: cite(
      start,
    )`etcd on ${machine} listens for clients only on ${clientListen.join(', ')}, so local clients that use ${hostPortOf(request.url)}, such as fleet and etcdctl, get "connection refused".`,
    fix: advice(`Listen on all interfaces: ${listen}.`),
    isProven: true,
  }
})

/** A client's endpoint is firewalled, has no route, or is on a machine that never started etcd. */
export const unreachableEndpoint = perSymptom(['request-failed'], ({ machine, request }, facts) => {
  if (request.status !== null) return undefined
  const address = findBlockedAddress(facts, request) ?? hostPortOf(request.url)
  const blocked = facts.blocked.get(request.via)?.get(address)
  const owner = findMachineByUrl(facts, address) ?? machine
  if (blocked === undefined) {
    const isAddressed =
      findMachineByUrl(facts, request.url) !== undefined || isLocalAddress(request.url)
    if (!isAddressed || lastEtcdOn(facts, machine) !== undefined) return undefined
    return {
      name: 'not-running',
      cause: cite(
        request,
      )`"${request.label}" was sent to ${machine}, where etcd has never been running.`,
      fix: advice(
        'Start etcd there, and enable its unit so that it starts at boot, or use a machine that runs it.',
      ),
      problemKey: 'never-started',
      isNormalDuringSetup: true,
      isProven: true,
    }
  }
  // A blocked peer port is reported for the members, not for a client that probes it.
  if (!hasPort(runningEtcdOn(facts, machine)?.config.clientListen ?? [], address)) return undefined
  if (blocked.reason === 'firewall') {
    return {
      name: 'firewall',
      cause: cite(
        request,
        blocked,
      )`A firewall blocks ${request.via} from reaching ${address}, the client address of ${owner}.`,
      fix: advice(`Open port ${portOf(address)} on ${owner} to its clients.`),
      isInjectedFault: true,
      isProven: true,
    }
  }
  return {
    name: 'no-route',
    cause: cite(
      request,
      blocked,
    )`${address} is a private address in another region, so ${request.via} has no route to it.`,
    fix: advice(
      `Connect to the public address of ${machine}, and make etcd listen on and advertise that address.`,
    ),
    isProven: true,
  }
})

/** A client uses the v2 API on a member that has it disabled. */
export const v2ApiDisabled = perSymptom(['request-failed'], ({ machine, request }, facts) => {
  const start = etcdAt(facts, machine, request)
  const isV2 = request.status === 404 && request.url.includes('/v2/')
  if (!isV2 || !start?.config.traits.includes('v2-off')) return undefined
  const { hasV2Api, release } = capabilitiesOf(versionOn(facts, machine))
  const enable = 'Start every member with --enable-v2 (or ETCD_ENABLE_V2=true), or switch'
  return {
    name: 'v2-api-disabled',
    cause: cite(
      start,
      request,
    )`The client uses the v2 API, which ${hasV2Api ? 'is disabled by default since etcd 3.4' : `etcd ${release} does not have`}, so its request returns "404 page not found".`,
    problemKey: 'v2-api',
    fix: advice(`${hasV2Api ? enable : 'Switch'} the client to the v3 API, which etcdctl uses.`),
    isProven: true,
  }
})

/** A key was written with the v2 API and read with the v3 API, or the reverse. */
export const wrongApiVersion = perSymptom(
  ['request-failed', 'command-failed'],
  (symptom, { writtenKeys }) => {
    const common = { name: 'wrong-api-version' as const, isProven: true }
    if (symptom.kind === 'request-failed') {
      const { url, id, label, status } = symptom.request
      const key = parseV2KeyRequest(url, '')?.key ?? ''
      // A key that was written with both APIs is missing because it was deleted or has expired.
      if (writtenKeys.has(`v2 ${key}`)) return undefined
      if (status !== 404 || ![key, key.slice(1)].some((name) => writtenKeys.has(`v3 ${name}`)))
        return undefined
      return {
        ...common,
        cause: cite(
          symptom,
        )`"${label}" reads ${key} with the v2 API, but the key was written with the v3 API (etcdctl), and the two APIs have separate keyspaces.`,
        problemKey: id,
        fix: advice(
          `Write the key with the v2 API ("ETCDCTL_API=2 etcdctl set ${key} …"), or switch the client to the v3 API.`,
        ),
      }
    }
    const { command } = symptom
    const [key = ''] = command.positionals
    const isV2Only =
      writtenKeys.has(`v2 /${key.replace(/^\//, '')}`) && !writtenKeys.has(`v3 ${key}`)
    if (command.name !== 'get' || command.output !== '' || !isV2Only) return undefined
    return {
      ...common,
      cause: cite(
        symptom,
      )`"${formatCommand(command)}" found nothing because ${key} was written with the v2 API, and the two APIs have separate keyspaces.`,
      problemKey: formatCommand(command),
      fix: advice(
        `Read it with "ETCDCTL_API=2 etcdctl get ${key}", or also write it with the v3 API ("etcdctl put ${key} …").`,
      ),
    }
  },
)

/** The server rejected an etcdctl command. */
export const etcdctlError = perSymptom(['command-failed'], ({ command }, facts) => {
  const described = describeServerError(facts, command)
  return described && { problemKey: formatCommand(command), ...described, isProven: true }
})

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/rpctypes/error.go. */
function describeServerError(facts: RunFacts, command: EtcdctlCommand): Description | undefined {
  const { output } = command
  const [say, text] = [cite(command), `"${formatCommand(command)}"`]
  if (/database space exceeded/.test(output)) return describeDatabaseFull(facts, command)
  if (/has been compacted|is a future revision/.test(output)) return describeBadRevision(command)
  if (/request is too large|message larger than max/.test(output)) {
    return {
      name: 'request-too-large',
      cause: say`${text} exceeded a size limit. That of the server (--max-request-bytes) is 1.5 MiB by default.`,
      fix: advice(
        'Split the value, store it elsewhere, or start every member with a larger --max-request-bytes (at most 10485760).',
      ),
    }
  }
  if (/user name is empty|etcdserver: permission denied/.test(output)) {
    return {
      name: 'permission-denied',
      cause: say`Authentication was enabled ("auth enable"), and ${text} was not run as a user with the required permission.`,
      fix: advice(
        'Pass --user=NAME:PASSWORD, and grant that user a role with permission for the key.',
      ),
    }
  }
  if (/Peer URLs already exists/.test(output)) {
    return {
      name: 'peer-url-exists',
      cause: say`${text} used a peer URL that was already in the member list.`,
      fix: advice(
        'Find that member in "etcdctl member list", and start it if it is unstarted, or "member remove" it first if it has lost its disk.',
      ),
    }
  }
  if (!/requested lease not found/.test(output)) return undefined
  const id = command.flags.get('lease') ?? command.positionals[0] ?? ''
  const lease = expandIdVariables(id, () => undefined).padStart(16, '0')
  const expiry = eventsOf(facts, 'lease.expired').find(
    ({ event, seq }) => event.lease.padStart(16, '0') === lease && seq < command.seq,
  )
  return {
    name: 'lease-expired',
    cause:
      expiry === undefined
        ? say`${text} used a lease that the cluster did not have.`
        : say`${text} used a lease that expired at ${expiry}. Its keys were deleted with it.`,
    fix: advice(
      'Grant a new lease whose TTL outlasts a leader election and any pause of your program, and keep it alive ("etcdctl lease keep-alive").',
    ),
  }
}

function describeBadRevision(command: EtcdctlCommand): Description {
  const { positionals, flags, output } = command
  const isFuture = output.includes('future')
  const isCompaction = command.name === 'compaction'
  const revision = isCompaction ? positionals[0] : flags.get('rev')
  const compactionFix = isFuture
    ? 'Use an existing revision, such as the one that "etcdctl endpoint status -w json" shows.'
    : 'To discard more history, compact at a later revision.'
  return {
    name: isFuture ? 'future-revision' : 'compacted-revision',
    cause: cite(
      command,
    )`"${formatCommand(command)}" ${isCompaction ? 'tried to compact up to' : 'requested'} ${revision === undefined ? 'a revision' : `revision ${revision}`}, which ${isFuture ? 'was higher than the current one' : 'had been compacted'}.`,
    fix: advice(
      isCompaction
        ? compactionFix
        : 'Read the current values without --rev, then watch from the revision in that response.',
    ),
  }
}

/** Captures the ID of the member that raised the alarm, in either log format. */
const ALARM_RAISED = /(?:alarm NOSPACE raised by peer |alarm raised.*NOSPACE.*from\W+)(\w+)/

/** Describes an exceeded space quota. The fix depends on whether live keys or old revisions fill it. */
function describeDatabaseFull(facts: RunFacts, command: EtcdctlCommand): Description {
  const latest = new Map<string, number>()
  let all = 0
  for (const { name, positionals, flags, input } of facts.succeededCommands) {
    if (name !== 'put' && name !== 'del') continue
    const [key = '', value = input] = positionals
    const size = name === 'put' ? key.length + value.length : 0
    all += size
    // Which keys a range held is not known here.
    if (name === 'del' && (flags.has('prefix') || positionals.length > 1)) latest.clear()
    latest.set(key, size)
  }
  // Compaction must free at least half of the space, or the next writes fill it again.
  const isLive =
    [...latest.values()].reduce((sum, size) => sum + size, 0) * 2 > all &&
    !eventsOf(facts, 'action.applied').some(({ event }) => event.action.kind === 'workload')
  // A compaction counts only after the last write, and a defragmentation only after that compaction.
  // Neither has freed enough if the alarm is back after it was disarmed.
  const lastRun = (...names: readonly string[]) =>
    facts.succeededCommands.findLastIndex(({ name }) => names.includes(name))
  const isCompacted = lastRun('compaction') > lastRun('put', 'del', 'txn', 'alarm disarm')
  const defragmented = facts.succeededCommands
    .slice(lastRun('compaction'))
    .flatMap(({ output, via }) =>
      [...output.matchAll(/^Finished defragmenting etcd member\[(.*?)\]/gm)].map(
        ([, url = '']) => findMachineByUrl(facts, url) ?? via,
      ),
    )
  const isDefragmented =
    isCompacted &&
    facts.starts.every(({ machine, exit }) => exit !== null || defragmented.includes(machine))
  const alarm = eventsOf(facts, 'journal.line').findLast(
    ({ event, seq }) => seq < command.seq && ALARM_RAISED.test(event.text),
  )
  const raiserId = ALARM_RAISED.exec(alarm?.event.text ?? '')?.[1]
  const raiser = facts.starts.findLast(({ id }) => id === raiserId)?.machine
  const compaction = facts.succeededCommands[lastRun('compaction')]
  const unfreed =
    compaction !== undefined && compaction.seq < command.seq && defragmented.length === 0
      ? cite(
          compaction,
        )` The compaction at ${compaction} did not shrink the database, because no defragmentation followed.`
      : ''
  const commands = ['compaction CURRENT_REVISION', 'defrag --cluster', 'alarm disarm']
    .slice(Number(isCompacted) + Number(isDefragmented))
    .map((args) => `"etcdctl ${args}"`)
  return {
    name: 'database-full',
    ...(raiser === undefined ? {} : { machine: raiser }),
    cause: cite(
      alarm ?? command,
      command,
    )`The database${raiser === undefined ? '' : ` of ${raiser}`} has reached its space quota${isLive ? ', mostly with live keys rather than old revisions' : ', and etcd keeps every revision of every key until compaction'}.${unfreed} The NOSPACE alarm rejects every put until it is disarmed, even if there is room again.`,
    problemKey: isLive ? 'live-keys' : 'old-versions',
    fix: advice(
      isLive
        ? 'Raise --quota-backend-bytes on every member (at most 8589934592), or delete keys, compact and defragment, and then run "etcdctl alarm disarm".'
        : `Run ${commands.join(', then ')}, and set --auto-compaction-retention to prevent a recurrence.`,
    ),
  }
}

/** A lease or TTL key expired although its holder tried to renew it, or outlived its TTL. */
export const lifetime = perSymptom(['lifetime'], ({ machine, anomaly }, facts) => {
  const { subject, ttlSeconds, renewal } = anomaly
  const intro = cite(
    renewal,
  )`The TTL of ${subject} is ${ttlSeconds} s, and ${machine} last saw it granted or renewed at ${renewal}.`
  if (anomaly.kind === 'extended') {
    const elections = eventsOf(facts, 'raft.became-leader').filter(
      ({ seq, machine }) => seq > renewal.seq && seq < anomaly.seq && !isDiscoveryHost(machine),
    )
    if (elections.length === 0) return undefined
    return {
      name: 'lease-extended',
      cause: cite(
        anomaly,
      )`${intro} It outlived that TTL, because each new leader restarts the TTL of every lease, and ${joinStatements(
        elections.map((one) => cite(one)`${one.machine} was elected at ${one}`),
        ', ',
      )}.`,
      fix: advice(
        'Revoke a lease when you are done with it, instead of relying on it to expire on time.',
      ),
      problemKey: subject,
    }
  }
  const faults = joinStatements(findObstacles(facts, renewal, anomaly), ' and ')
  return {
    name: 'renewal-failed',
    cause: cite(
      anomaly,
    )`${intro} It saw no later renewal succeed${faults && cite(anomaly)`, after ${faults}`}.`,
    fix: advice(
      `The client on ${machine} must give up whatever it holds once a renewal is overdue, and should choose a TTL that outlasts the outages that it is to survive.`,
    ),
    problemKey: subject,
  }
})

/** Describes the first few faults that began or lasted between a renewal and the expiry. */
const findObstacles = (facts: RunFacts, renewal: Fact, expiry: Fact): readonly Statement[] =>
  eventsOf(facts, 'action.applied')
    .flatMap(({ event: { action }, ...fact }) => {
      const endsAt = fact.at + (('durationUs' in action ? action.durationUs : 0) ?? 0)
      const text = formatFault(action)
      return text === undefined || fact.at > expiry.at || endsAt < renewal.at
        ? []
        : cite(fact)`${text} at ${fact}`
    })
    .slice(0, 3)
