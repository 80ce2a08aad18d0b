import { formatLeaseId } from '../../base/text/hex-id.ts'
import { type Command, type Invocation, isFlagSet, parseGoInt } from './args.ts'
import {
  EXIT,
  exitOk,
  exitWithBadArgs,
  exitWithError,
  type Task,
  unaryRpc,
} from './command-step.ts'

/** Parses the lease ID argument. Returns an exit task if it is missing or invalid. */
function parseLeaseArg({ args }: Invocation, usageError: string): { readonly id: string } | Task {
  const [text, ...more] = args
  if (text === undefined || more.length > 0) return exitWithBadArgs(usageError)
  const parsed = parseGoInt(text, 16, 'signed')
  if ('number' in parsed) return { id: parsed.number }
  return exitWithBadArgs(`bad lease ID arg (${parsed.error}), expecting ID in Hex`)
}

const exitRefused = (reason: string): Task => exitWithError(reason, EXIT.badConnection)

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/lease_command.go. */
export const LEASE_COMMANDS = {
  'lease grant': {
    flags: {},
    run({ args, leaseId }) {
      const [text, ...more] = args
      if (text === undefined || more.length > 0) {
        return exitWithBadArgs('lease grant command needs TTL argument')
      }
      const seconds = parseGoInt(text, 10, 'signed')
      if ('error' in seconds) return exitWithBadArgs(`bad TTL (${seconds.error})`)
      return unaryRpc(
        'etcdserverpb.Lease/LeaseGrant',
        { ttl: Number(seconds.number), id: leaseId },
        {
          failed: (reason) => exitWithError(`failed to grant lease (${reason})`),
          andThen: ({ id, ttl }) =>
            exitOk(`lease ${formatLeaseId(id)} granted with TTL(${ttl}s)\n`),
        },
      )
    },
  },
  'lease revoke': {
    flags: {},
    run(invocation) {
      const lease = parseLeaseArg(invocation, 'lease revoke command needs 1 argument')
      if ('kind' in lease) return lease
      return unaryRpc('etcdserverpb.Lease/LeaseRevoke', lease, {
        failed: (reason) => exitWithError(`failed to revoke lease (${reason})`),
        andThen: () => exitOk(`lease ${formatLeaseId(lease.id)} revoked\n`),
      })
    },
  },
  'lease timetolive': { flags: { keys: 'switch' }, run: timeToLive },
  'lease list': {
    flags: {},
    run: () =>
      unaryRpc(
        'etcdserverpb.Lease/LeaseLeases',
        {},
        {
          failed: exitRefused,
          andThen: ({ leases }) =>
            exitOk(
              `found ${leases.length} leases\n${leases.map(({ id }) => `${formatLeaseId(id)}\n`).join('')}`,
            ),
        },
      ),
  },
  'lease keep-alive': { flags: { once: 'switch' }, run: keepAlive },
} as const satisfies Readonly<Record<string, Command>>

function timeToLive(invocation: Invocation): Task {
  const lease = parseLeaseArg(invocation, 'lease timetolive command needs lease ID as argument')
  if ('kind' in lease) return lease
  const name = `lease ${formatLeaseId(lease.id)}`
  const hasKeys = isFlagSet(invocation, 'keys')
  return unaryRpc(
    'etcdserverpb.Lease/LeaseTimeToLive',
    { ...lease, keys: hasKeys },
    {
      hasNoTimeout: true,
      failed: exitRefused,
      andThen({ ttl, grantedTtl, keys }) {
        if (grantedTtl === 0 && ttl === -1) return exitOk(`${name} already expired\n`)
        const attached = hasKeys ? `, attached keys([${keys.join(' ')}])` : ''
        return exitOk(`${name} granted with TTL(${grantedTtl}s), remaining(${ttl}s)${attached}\n`)
      },
    },
  )
}

function keepAlive(invocation: Invocation): Task {
  const lease = parseLeaseArg(invocation, 'lease keep-alive command needs lease ID as argument')
  if ('kind' in lease) return lease
  const name = `lease ${formatLeaseId(lease.id)}`
  const isOnce = isFlagSet(invocation, 'once')
  return {
    kind: 'renew',
    lease: lease.id,
    isOnce,
    onMessage(ttl) {
      if (ttl === null || ttl <= 0) {
        // With `--once`, the client library reports an expired lease as an error.
        const notFound = 'etcdserver: requested lease not found'
        return {
          out: '',
          end: isOnce
            ? exitWithError(notFound, EXIT.badConnection)
            : {
                ...exitOk(`${name} expired or revoked.\n`),
                conclusion: { kind: 'succeeded', unmet: ttl === null ? 'renewal' : 'lease' },
              },
        }
      }
      const out = `${name} keepalived with TTL(${ttl})\n`
      return isOnce ? { out, end: exitOk() } : { out }
    },
  }
}
