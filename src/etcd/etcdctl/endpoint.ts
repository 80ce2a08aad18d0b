import { formatGoDuration } from '../../base/go/duration.ts'
import { formatHexId } from '../../base/text/hex-id.ts'
import { encodeUtf8 } from '../../base/text/utf8.ts'
import type { Message } from '../api/schema.ts'
import { type Command, type Invocation, isFlagSet, numberFlag } from './args.ts'
import {
  EXIT,
  exitOk,
  exitWithBadArgs,
  exitWithError,
  type Task,
  unaryRpc,
} from './command-step.ts'
import { resolveMemberId } from './members.ts'
import { ALARM_NAMES, formatAlarms, humanizeBytes } from './printer.ts'
import { etcdctlProfileOf } from './versions.ts'

/** The output accumulated over the endpoints so far. */
interface Output {
  readonly out: string
  readonly errors: string
  /** The last error; empty if there was none. */
  readonly reason: string
}

type EndpointVisitor = (endpoint: string, output: Output, next: (output: Output) => Task) => Task

/** Runs `visit` for each endpoint in order (for every member with `--cluster`), then exits. */
function forEachEndpoint(
  invocation: Invocation,
  visit: EndpointVisitor,
  formatFailure = (_: string) => '',
): Task {
  const loop = (endpoints: readonly string[], output: Output): Task => {
    const [endpoint, ...rest] = endpoints
    if (endpoint !== undefined) return visit(endpoint, output, (more) => loop(rest, more))
    const { out, errors, reason } = output
    return {
      kind: 'end',
      code: reason === '' ? 0 : EXIT.error,
      out,
      errors: reason === '' ? errors : errors + formatFailure(reason),
    }
  }
  const emptyOutput = { out: '', errors: '', reason: '' }
  if (!isFlagSet(invocation, 'cluster')) return loop(invocation.endpoints, emptyOutput)
  return unaryRpc(
    'etcdserverpb.Cluster/MemberList',
    {},
    {
      failed: (reason) =>
        exitWithError(`failed to fetch endpoints from etcd cluster member list: ${reason}`),
      andThen: ({ members }) =>
        loop(
          members.flatMap(({ clientUrls }) => clientUrls),
          emptyOutput,
        ),
    },
  )
}

const appendOutput = (output: Output, out: string): Output => ({ ...output, out: output.out + out })
const appendError = (output: Output, reason: string, errors: string): Output => ({
  ...output,
  errors: output.errors + errors,
  reason,
})

/**
 * Checks an endpoint by reading a key and, from 3.5 on, the alarms. A "permission denied" error
 * counts as healthy, because that read has also gone through Raft.
 */
function checkHealth(invocation: Invocation): EndpointVisitor {
  const { checksAlarms, healthyStream } = etcdctlProfileOf(invocation)
  return (endpoint, output, next) => {
    const unhealthy = (reason: string) =>
      next(
        appendError(
          output,
          reason,
          `${endpoint} is unhealthy: failed to commit proposal: ${reason}\n`,
        ),
      )
    const afterRead = (tookUs: number): Task => {
      const line = `${endpoint} is healthy: successfully committed proposal: took = ${encodeUtf8(formatGoDuration(tookUs))}\n`
      const healthy = () => next({ ...output, [healthyStream]: output[healthyStream] + line })
      if (!checksAlarms) return healthy()
      return unaryRpc(
        'etcdserverpb.Maintenance/Alarm',
        {},
        {
          endpoint,
          failed: () => unhealthy('Unable to fetch the alarm list'),
          andThen({ alarms }) {
            const names = alarms.map(({ alarm }) => `${ALARM_NAMES[alarm] ?? 'UNKNOWN'} `).join('')
            return names === '' ? healthy() : unhealthy(`Active Alarm(s): ${names}`)
          },
        },
      )
    }
    return unaryRpc(
      'etcdserverpb.KV/Range',
      { key: 'health' },
      {
        endpoint,
        failed: (reason, tookUs) =>
          reason === 'etcdserver: permission denied' ? afterRead(tookUs) : unhealthy(reason),
        andThen: (_, tookUs) => afterRead(tookUs),
      },
    )
  }
}

/** Source: etcd v3.4.23 and v3.6.14, etcdctl/ctlv3/command/printer.go, makeEndpointStatusTable. */
function formatStatus(invocation: Invocation, status: Message<'StatusResponse'>): string {
  const { header, dbSize, dbSizeInUse, downgradeInfo } = status
  const id = header?.memberId ?? '0'
  const details = (...columns: readonly unknown[]) =>
    etcdctlProfileOf(invocation).hasDetailedOutput ? columns : []
  const unused = `${100 - Math.floor((dbSizeInUse * 100) / dbSize)}%`
  return [
    formatHexId(id),
    status.version,
    ...details(status.storageVersion),
    humanizeBytes(dbSize),
    ...details(humanizeBytes(dbSizeInUse), unused, humanizeBytes(status.dbSizeQuota)),
    id === status.leader,
    status.isLearner,
    status.raftTerm,
    status.raftIndex,
    status.raftAppliedIndex,
    status.errors.join(', '),
    ...details(downgradeInfo?.targetVersion ?? '', downgradeInfo?.enabled ?? false),
  ].join(', ')
}

const CLUSTER_FLAG = { cluster: 'switch' } as const

/**
 * Source: etcd v3.4.23, etcdctl/ctlv3/command/ep_command.go.
 *
 * Departure: endpoints are contacted sequentially. See `endpoint-health-in-turn` in docs/fidelity.md.
 */
const ENDPOINT_COMMANDS = {
  'endpoint health': {
    flags: CLUSTER_FLAG,
    run: (invocation) =>
      forEachEndpoint(invocation, checkHealth(invocation), () => 'Error: unhealthy cluster\n'),
  },
  'endpoint status': {
    flags: CLUSTER_FLAG,
    run: (invocation) =>
      forEachEndpoint(invocation, (endpoint, output, next) =>
        unaryRpc(
          'etcdserverpb.Maintenance/Status',
          {},
          {
            endpoint,
            failed: (reason) =>
              next(
                appendError(
                  output,
                  reason,
                  `Failed to get the status of endpoint ${endpoint} (${reason})\n`,
                ),
              ),
            andThen: (status) =>
              next(appendOutput(output, `${endpoint}, ${formatStatus(invocation, status)}\n`)),
          },
        ),
      ),
  },
  'endpoint hashkv': {
    flags: { ...CLUSTER_FLAG, rev: 'integer' },
    run: (invocation) =>
      forEachEndpoint(
        invocation,
        (endpoint, output, next) =>
          unaryRpc(
            'etcdserverpb.Maintenance/HashKV',
            { revision: numberFlag(invocation, 'rev') },
            {
              endpoint,
              failed: (reason) =>
                next(
                  appendError(
                    output,
                    reason,
                    `Failed to get the hash of endpoint ${endpoint} (${reason})\n`,
                  ),
                ),
              andThen: ({ hash, hashRevision }) => {
                const revision = etcdctlProfileOf(invocation).hasDetailedOutput
                  ? `, ${hashRevision}`
                  : ''
                return next(appendOutput(output, `${endpoint}, ${hash}${revision}\n`))
              },
            },
          ),
        (reason) => `Error: ${reason}\n`,
      ),
  },
  defrag: {
    flags: CLUSTER_FLAG,
    run: (invocation) =>
      forEachEndpoint(invocation, (endpoint, output, next) => {
        const member = `etcd member[${endpoint}]`
        const { hasDetailedOutput } = etcdctlProfileOf(invocation)
        const took = (us: number, end = '') =>
          hasDetailedOutput ? `. took ${encodeUtf8(formatGoDuration(us))}${end}` : ''
        return unaryRpc(
          'etcdserverpb.Maintenance/Defragment',
          {},
          {
            endpoint,
            failed: (reason, us) =>
              next(
                appendError(
                  output,
                  reason,
                  `Failed to defragment ${member}${took(us, '.')} (${reason})\n`,
                ),
              ),
            andThen: (_, us) =>
              next(appendOutput(output, `Finished defragmenting ${member}${took(us)}\n`)),
          },
        )
      }),
  },
} as const satisfies Readonly<Record<string, Command>>

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/alarm_command.go. */
const ALARM_COMMANDS = {
  'alarm list': {
    flags: {},
    run: () =>
      unaryRpc(
        'etcdserverpb.Maintenance/Alarm',
        {},
        { andThen: (response) => exitOk(formatAlarms(response)) },
      ),
  },
  'alarm disarm': {
    flags: {},
    run: () =>
      unaryRpc(
        'etcdserverpb.Maintenance/Alarm',
        {},
        { andThen: ({ alarms }) => disarm(alarms, '') },
      ),
  },
} as const satisfies Readonly<Record<string, Command>>

/**
 * Disarms each active alarm with a separate request.
 *
 * Source: clientv3/maintenance.go, AlarmDisarm.
 */
function disarm(
  [alarm, ...rest]: readonly { readonly memberId: string; readonly alarm: number }[],
  out: string,
): Task {
  if (alarm === undefined) return exitOk(out)
  return unaryRpc(
    'etcdserverpb.Maintenance/Alarm',
    { action: 2, ...alarm },
    { andThen: (response) => disarm(rest, out + formatAlarms(response)) },
  )
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/move_leader_command.go. */
function moveLeader({ args, endpoints, memberReference }: Invocation): Task {
  const [text, ...more] = args
  if (text === undefined || more.length > 0) {
    return exitWithBadArgs('move-leader command needs 1 argument')
  }
  const find = (target: string, [endpoint, ...rest]: readonly string[]): Task => {
    if (endpoint === undefined) {
      return exitWithBadArgs(`no leader endpoint given at [${endpoints.join(' ')}]`)
    }
    return unaryRpc(
      'etcdserverpb.Maintenance/Status',
      {},
      {
        endpoint,
        andThen: ({ header, leader }) =>
          header?.memberId === leader ? move(target, endpoint, leader) : find(target, rest),
      },
    )
  }
  const move = (target: string, endpoint: string, leader: string): Task =>
    unaryRpc(
      'etcdserverpb.Maintenance/MoveLeader',
      { targetId: target },
      {
        endpoint,
        andThen: () =>
          exitOk(`Leadership transferred from ${formatHexId(leader)} to ${formatHexId(target)}\n`),
      },
    )
  return resolveMemberId(
    text,
    memberReference,
    (target) => find(target, endpoints),
    (message) => message,
  )
}

/** The `endpoint`, `defrag`, `alarm` and `move-leader` commands. */
export const CLUSTER_COMMANDS = {
  ...ENDPOINT_COMMANDS,
  ...ALARM_COMMANDS,
  'move-leader': { flags: {}, run: moveLeader },
} as const satisfies Readonly<Record<string, Command>>
