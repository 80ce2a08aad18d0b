import { type Command, readNumber, type Typed } from './args.ts'
import { afterwards, ask, type Ended, follow, refuseArguments, type Task } from './command-step.ts'
import { printPair } from './printer.ts'

/** Source: etcd v3.4.23, clientv3/concurrency/session.go, defaultSessionTTL. */
const DEFAULT_SECONDS = 60

/** Takes a lease and keeps it alive until the command ends. */
function inSession(typed: Typed, ttl: number, task: (lease: string) => Task): Task {
  return ask(
    'etcdserverpb.Lease/LeaseGrant',
    { ttl, id: typed.ownLease },
    {
      isPatient: true,
      go: ({ id, ttl: ttlSeconds }) => ({ ...task(id), session: { lease: id, ttlSeconds } }),
    },
  )
}

/** The lock goes with the command that was run under it; the lease ends by itself. */
function unlock(key: string, { code, out = '', errors = '' }: Ended): Task {
  const end = { kind: 'end', code } as const
  return {
    ...ask('v3lockpb.Lock/Unlock', { key }, { isPatient: true, go: () => end }),
    out,
    errors,
  }
}

const plain = { flags: new Map<string, string>() }

/**
 * Locks and elections last as long as their commands.
 *
 * Departure: the queue is kept by the member's own lock and election services, where the real client keeps it by
 * requests of its own; keys and order are the same.
 *
 * Source: etcd v3.4.23, etcdctl/ctlv3/command/lock_command.go and elect_command.go.
 */
export const SESSION_COMMANDS = {
  lock: {
    flags: { ttl: 'text' },
    run(typed) {
      const [name, ...command] = typed.args
      if (name === undefined) {
        return refuseArguments('lock takes a lock name argument and an optional command to execute')
      }
      const ttl = readNumber(typed.flags.get('ttl') ?? '10', 10, 'signed')
      if ('complaint' in ttl) return refuseArguments(ttl.complaint)
      return inSession(typed, Number(ttl.number), (lease) =>
        ask(
          'v3lockpb.Lock/Lock',
          { name, lease },
          {
            isPatient: true,
            go: ({ key }) =>
              command.length === 0
                ? { kind: 'hold', out: printPair(plain, { key, value: '' }) }
                : afterwards(typed.execute(command), (ended) => unlock(key, ended)),
          },
        ),
      )
    },
  },
  elect: {
    flags: { listen: 'switch' },
    run(typed) {
      const [name, proposal, ...more] = typed.args
      const isListening = typed.flags.get('listen') === 'true'
      if (name === undefined || more.length > 0) {
        return refuseArguments(
          'elect takes one election name argument and an optional proposal argument',
        )
      }
      if (isListening) {
        if (proposal !== undefined) return refuseArguments('proposal given but -l is set')
        return observe(name)
      }
      if (proposal === undefined) return refuseArguments('no proposal argument but -l not set')
      return inSession(typed, DEFAULT_SECONDS, (lease) =>
        ask(
          'v3electionpb.Election/Campaign',
          { name, lease, value: proposal },
          {
            isPatient: true,
            go: ({ leader }) => ({
              kind: 'hold',
              out: printPair(plain, { key: leader?.key ?? '', value: proposal }),
            }),
          },
        ),
      )
    },
  },
} as const satisfies Readonly<Record<string, Command>>

const observe = (name: string): Task =>
  follow('v3electionpb.Election/Observe', {
    message: () => ({ name }),
    hear: ({ kv }) => ({ out: kv === undefined ? '' : printPair(plain, kv) }),
    fail: () => ({ kind: 'end', code: 1, errors: 'Error: elect: observer lost\n' }),
  })
