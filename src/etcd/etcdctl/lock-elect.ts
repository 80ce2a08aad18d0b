import { type Command, type Invocation, isFlagSet } from './args.ts'
import {
  chainTask,
  type ExitTask,
  exitWithBadArgs,
  streamRpc,
  type Task,
  unaryRpc,
} from './command-step.ts'
import { formatKeyValue } from './printer.ts'

/** Source: etcd v3.4.23, clientv3/concurrency/session.go, defaultSessionTTL. */
const DEFAULT_SESSION_TTL_SECONDS = 60

/** Grants a lease and keeps it alive until the command exits. */
function withSession(invocation: Invocation, ttl: number, task: (lease: string) => Task): Task {
  return unaryRpc(
    'etcdserverpb.Lease/LeaseGrant',
    { ttl, id: invocation.leaseId },
    {
      hasNoTimeout: true,
      andThen: ({ id }) => ({ ...task(id), session: { lease: id } }),
    },
  )
}

/** Releases the lock after the subprocess exits. The lease is left to expire. */
function unlock(key: string, { code, out = '', errors = '' }: ExitTask): Task {
  const end = { kind: 'end', code } as const
  return {
    ...unaryRpc('v3lockpb.Lock/Unlock', { key }, { hasNoTimeout: true, andThen: () => end }),
    out,
    errors,
  }
}

const NO_FLAGS = { flags: new Map<string, string>() }

/**
 * The `lock` and `elect` commands, which hold the lock or leadership until they exit.
 *
 * Departure: these call the server's Lock and Election services, whereas real etcdctl implements
 * the queue on the client. The keys and their order are the same.
 *
 * Source: etcd v3.4.23, etcdctl/ctlv3/command/lock_command.go and elect_command.go.
 */
export const SESSION_COMMANDS = {
  lock: {
    flags: { ttl: 'integer' },
    run(invocation) {
      const [name, ...command] = invocation.args
      if (name === undefined) {
        return exitWithBadArgs('lock takes a lock name argument and an optional command to execute')
      }
      return withSession(invocation, Number(invocation.flags.get('ttl') ?? 10), (lease) =>
        unaryRpc(
          'v3lockpb.Lock/Lock',
          { name, lease },
          {
            hasNoTimeout: true,
            andThen: ({ key }) =>
              command.length === 0
                ? { kind: 'hold', out: formatKeyValue(NO_FLAGS, { key, value: '' }) }
                : chainTask(invocation.execute(command), (ended) => unlock(key, ended)),
          },
        ),
      )
    },
  },
  elect: {
    flags: { listen: 'switch' },
    shortFlags: { l: 'listen' },
    run(invocation) {
      const [name, proposal, ...more] = invocation.args
      if (name === undefined || more.length > 0) {
        return exitWithBadArgs(
          'elect takes one election name argument and an optional proposal argument',
        )
      }
      if (isFlagSet(invocation, 'listen')) {
        if (proposal !== undefined) return exitWithBadArgs('proposal given but -l is set')
        return observe(name)
      }
      if (proposal === undefined) return exitWithBadArgs('no proposal argument but -l not set')
      return withSession(invocation, DEFAULT_SESSION_TTL_SECONDS, (lease) =>
        unaryRpc(
          'v3electionpb.Election/Campaign',
          { name, lease, value: proposal },
          {
            hasNoTimeout: true,
            andThen: ({ leader }) => ({
              kind: 'hold',
              out: formatKeyValue(NO_FLAGS, { key: leader?.key ?? '', value: proposal }),
            }),
          },
        ),
      )
    },
  },
} as const satisfies Readonly<Record<string, Command>>

const observe = (name: string): Task =>
  streamRpc('v3electionpb.Election/Observe', {
    message: () => ({ name }),
    onMessage: ({ kv }) => ({ out: kv === undefined ? '' : formatKeyValue(NO_FLAGS, kv) }),
    fail: () => ({ kind: 'end', code: 1, errors: 'Error: elect: observer lost\n' }),
  })
