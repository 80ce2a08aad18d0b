import { type Command, isOn, leaseHex, readNumber, type Typed } from './args.ts'
import { ask, complain, done, EXIT, refuseArguments, type Task } from './command-step.ts'

/** The lease that a command names, or what it ends with. */
function leaseIn({ args }: Typed, missing: string): { readonly id: string } | Task {
  const [text, ...more] = args
  if (text === undefined || more.length > 0) return refuseArguments(missing)
  const reading = readNumber(text, 16, 'signed')
  if ('number' in reading) return { id: reading.number }
  return refuseArguments(`bad lease ID arg (${reading.complaint}), expecting ID in Hex`)
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/lease_command.go. */
export const LEASE_COMMANDS = {
  'lease grant': {
    flags: {},
    run({ args, ownLease }) {
      const [text, ...more] = args
      if (text === undefined || more.length > 0) {
        return refuseArguments('lease grant command needs TTL argument')
      }
      const seconds = readNumber(text, 10, 'signed')
      if ('complaint' in seconds) return refuseArguments(`bad TTL (${seconds.complaint})`)
      return ask(
        'etcdserverpb.Lease/LeaseGrant',
        { ttl: Number(seconds.number), id: ownLease },
        {
          failed: (why) => complain(`failed to grant lease (${why})`),
          go: ({ id, ttl }) => done(`lease ${leaseHex(id)} granted with TTL(${ttl}s)\n`),
        },
      )
    },
  },
  'lease revoke': {
    flags: {},
    run(typed) {
      const lease = leaseIn(typed, 'lease revoke command needs 1 argument')
      if ('kind' in lease) return lease
      return ask('etcdserverpb.Lease/LeaseRevoke', lease, {
        failed: (why) => complain(`failed to revoke lease (${why})`),
        go: () => done(`lease ${leaseHex(lease.id)} revoked\n`),
      })
    },
  },
  'lease timetolive': { flags: { keys: 'switch' }, run: timeToLive },
  'lease list': {
    flags: {},
    run: () =>
      ask(
        'etcdserverpb.Lease/LeaseLeases',
        {},
        {
          go: ({ leases }) =>
            done(
              `found ${leases.length} leases\n${leases.map(({ id }) => `${leaseHex(id)}\n`).join('')}`,
            ),
        },
      ),
  },
  'lease keep-alive': { flags: { once: 'switch' }, run: keepAlive },
} as const satisfies Readonly<Record<string, Command>>

function timeToLive(typed: Typed): Task {
  const lease = leaseIn(typed, 'lease timetolive command needs lease ID as argument')
  if ('kind' in lease) return lease
  const name = `lease ${leaseHex(lease.id)}`
  const hasKeys = isOn(typed, 'keys')
  return ask(
    'etcdserverpb.Lease/LeaseTimeToLive',
    { ...lease, keys: hasKeys },
    {
      isPatient: true,
      go({ ttl, grantedTtl, keys }) {
        if (grantedTtl === 0 && ttl === -1) return done(`${name} already expired\n`)
        const attached = hasKeys ? `, attached keys([${keys.join(' ')}])` : ''
        return done(`${name} granted with TTL(${grantedTtl}s), remaining(${ttl}s)${attached}\n`)
      },
    },
  )
}

function keepAlive(typed: Typed): Task {
  const lease = leaseIn(typed, 'lease keep-alive command needs lease ID as argument')
  if ('kind' in lease) return lease
  const name = `lease ${leaseHex(lease.id)}`
  const isOnce = isOn(typed, 'once')
  return {
    kind: 'renew',
    lease: lease.id,
    isOnce,
    hear(ttl) {
      if (ttl <= 0) {
        // Asked only once, the client library reports it as an error.
        const gone = 'etcdserver: requested lease not found'
        return {
          out: '',
          end: isOnce ? complain(gone, EXIT.badConnection) : done(`${name} expired or revoked.\n`),
        }
      }
      const out = `${name} keepalived with TTL(${ttl})\n`
      return isOnce ? { out, end: done() } : { out }
    },
  }
}
