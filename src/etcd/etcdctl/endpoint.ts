import { goDuration } from '../../base/go/duration.ts'
import { type Command, hexOf, isOn, type Typed } from './args.ts'
import { ask, complain, done, EXIT, refuseArguments, type Task } from './command-step.ts'
import { findMember } from './members.ts'
import { humanBytes, printAlarms } from './printer.ts'

/** What was printed for the members so far, one after the other. */
interface Told {
  readonly out: string
  readonly errors: string
  /** The last failure; empty for none. */
  readonly why: string
}

type AskOne = (endpoint: string, told: Told, next: (told: Told) => Task) => Task

/** Asks each of the given members, or each member of the cluster, in order; then ends. */
function askEach(typed: Typed, askOne: AskOne, sayFailed = (_: string) => ''): Task {
  const go = (endpoints: readonly string[], told: Told): Task => {
    const [endpoint, ...rest] = endpoints
    if (endpoint !== undefined) return askOne(endpoint, told, (more) => go(rest, more))
    const { out, errors, why } = told
    return {
      kind: 'end',
      code: why === '' ? 0 : EXIT.error,
      out,
      errors: why === '' ? errors : errors + sayFailed(why),
    }
  }
  const nothing = { out: '', errors: '', why: '' }
  if (!isOn(typed, 'cluster')) return go(typed.endpoints, nothing)
  return ask(
    'etcdserverpb.Cluster/MemberList',
    {},
    {
      failed: (why) => complain(`failed to fetch endpoints from etcd cluster member list: ${why}`),
      go: ({ members }) =>
        go(
          members.flatMap(({ clientUrls }) => clientUrls),
          nothing,
        ),
    },
  )
}

const tell = (told: Told, out: string): Told => ({ ...told, out: told.out + out })
const fail = (told: Told, why: string, errors: string): Told => ({
  ...told,
  errors: told.errors + errors,
  why,
})

const CLUSTER = { cluster: 'switch' } as const

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/ep_command.go. Departure: members are asked one after the other. */
const ENDPOINT_COMMANDS = {
  'endpoint health': {
    flags: CLUSTER,
    run: (typed) =>
      askEach(
        typed,
        (endpoint, told, next) => {
          const unhealthy = (why: string) =>
            next(fail(told, why, `${endpoint} is unhealthy: failed to commit proposal: ${why}\n`))
          const healthy = (tookUs: number) => {
            const took = `successfully committed proposal: took = ${goDuration(tookUs)}`
            return next({ ...told, errors: `${told.errors}${endpoint} is healthy: ${took}\n` })
          }
          const message = { key: 'health' }
          const go = (_: object, tookUs: number) => healthy(tookUs)
          return ask('etcdserverpb.KV/Range', message, { endpoint, failed: unhealthy, go })
        },
        () => 'Error: unhealthy cluster\n',
      ),
  },
  'endpoint status': {
    flags: CLUSTER,
    run: (typed) =>
      askEach(typed, (endpoint, told, next) =>
        ask(
          'etcdserverpb.Maintenance/Status',
          {},
          {
            endpoint,
            failed: (why) =>
              next(fail(told, why, `Failed to get the status of endpoint ${endpoint} (${why})\n`)),
            go: (status) => {
              const { header, version, dbSize, leader, isLearner, raftTerm, errors } = status
              const id = header?.memberId ?? '0'
              const { raftIndex, raftAppliedIndex } = status
              const facts = [
                ...[endpoint, hexOf(id), version, humanBytes(dbSize), id === leader, isLearner],
                ...[raftTerm, raftIndex, raftAppliedIndex, errors.join(', ')],
              ]
              return next(tell(told, `${facts.join(', ')}\n`))
            },
          },
        ),
      ),
  },
  'endpoint hashkv': {
    flags: { ...CLUSTER, rev: 'text' },
    run: (typed) =>
      askEach(
        typed,
        (endpoint, told, next) =>
          ask(
            'etcdserverpb.Maintenance/HashKV',
            { revision: Number(typed.flags.get('rev') ?? 0) || 0 },
            {
              endpoint,
              failed: (why) =>
                next(fail(told, why, `Failed to get the hash of endpoint ${endpoint} (${why})\n`)),
              go: ({ hash }) => next(tell(told, `${endpoint}, ${hash}\n`)),
            },
          ),
        (why) => `Error: ${why}\n`,
      ),
  },
  defrag: {
    flags: CLUSTER,
    run: (typed) =>
      askEach(typed, (endpoint, told, next) =>
        ask(
          'etcdserverpb.Maintenance/Defragment',
          {},
          {
            endpoint,
            failed: (why) =>
              next(fail(told, why, `Failed to defragment etcd member[${endpoint}] (${why})\n`)),
            go: () => next(tell(told, `Finished defragmenting etcd member[${endpoint}]\n`)),
          },
        ),
      ),
  },
} as const satisfies Readonly<Record<string, Command>>

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/alarm_command.go. */
const ALARM_COMMANDS = {
  'alarm list': {
    flags: {},
    run: () =>
      ask('etcdserverpb.Maintenance/Alarm', {}, { go: (answer) => done(printAlarms(answer)) }),
  },
  'alarm disarm': {
    flags: {},
    run: () =>
      ask('etcdserverpb.Maintenance/Alarm', {}, { go: ({ alarms }) => disarm(alarms, '') }),
  },
} as const satisfies Readonly<Record<string, Command>>

/** Each alarm that stands is ended by a request of its own. Source: clientv3/maintenance.go, AlarmDisarm. */
function disarm(
  [alarm, ...rest]: readonly { readonly memberId: string; readonly alarm: number }[],
  out: string,
): Task {
  if (alarm === undefined) return done(out)
  return ask(
    'etcdserverpb.Maintenance/Alarm',
    { action: 2, ...alarm },
    { go: (answer) => disarm(rest, out + printAlarms(answer)) },
  )
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/move_leader_command.go. */
function moveLeader({ args, endpoints }: Typed): Task {
  const [text, ...more] = args
  if (text === undefined || more.length > 0) {
    return refuseArguments('move-leader command needs 1 argument')
  }
  const find = (target: string, [endpoint, ...rest]: readonly string[]): Task => {
    if (endpoint === undefined) {
      return refuseArguments(`no leader endpoint given at [${endpoints.join(' ')}]`)
    }
    return ask(
      'etcdserverpb.Maintenance/Status',
      {},
      {
        endpoint,
        go: ({ header, leader }) =>
          header?.memberId === leader ? move(target, endpoint, leader) : find(target, rest),
      },
    )
  }
  const move = (target: string, endpoint: string, leader: string): Task =>
    ask(
      'etcdserverpb.Maintenance/MoveLeader',
      { targetId: target },
      {
        endpoint,
        go: () => done(`Leadership transferred from ${hexOf(leader)} to ${hexOf(target)}\n`),
      },
    )
  return findMember(
    text,
    (target) => find(target, endpoints),
    (complaint) => complaint,
  )
}

/** Commands about the members as servers. */
export const CLUSTER_COMMANDS = {
  ...ENDPOINT_COMMANDS,
  ...ALARM_COMMANDS,
  'move-leader': { flags: {}, run: moveLeader },
} as const satisfies Readonly<Record<string, Command>>
