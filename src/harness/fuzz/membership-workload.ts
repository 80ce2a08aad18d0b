import { type Micros, ms, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { ScheduledStep } from '../../world/runtime/config.ts'
import type { FuzzRandom } from './prng-streams.ts'
import { v3Request } from './v3-workload.ts'
import { toRequestAction } from './workload.ts'

/** A machine that joins the cluster at run time. Faults never target it. */
export interface JoiningMember {
  readonly name: string
  readonly ip: string
  /** Starts its etcd with `--initial-cluster-state=existing`. */
  readonly startAction: Action
}

export interface MembershipWorkloadOptions {
  readonly joiner: JoiningMember
  readonly from: Micros
  readonly until: Micros
  /** Client URLs of the initial members. */
  readonly endpoints: readonly string[]
}

const REQUEST_TIMEOUT_US = seconds(5)

/**
 * Generates membership changes for a fuzz run. A learner is added and either never starts, or
 * starts, is promoted and is usually removed again. Each change is requested twice, because a fault
 * may hit the member that receives it. None of this may reduce the number of failures that the
 * initial members tolerate.
 */
export function generateMembershipChanges(
  random: FuzzRandom,
  options: MembershipWorkloadOptions,
): readonly ScheduledStep[] {
  const { joiner, from, until } = options
  const { name: member, ip, startAction } = joiner
  const pause = (purpose: string): Micros => {
    return random.duration(purpose, ms(100), Math.max(ms(200), Math.floor((until - from) / 6)))
  }
  let at = from
  const addition = { peerUrls: [`http://${ip}:2380`], isLearner: true }
  const addRequest = v3Request('etcdserverpb.Cluster/MemberAdd', addition)
  const steps: ScheduledStep[] = []
  const requestTwice = (
    id: string,
    createAction: (id: string, endpoint: string) => Action,
  ): void => {
    for (const number of [1, 2]) {
      steps.push({
        at,
        action: createAction(`${id}-${number}`, random.pick('asked member', options.endpoints)),
      })
      at += pause('between changes')
    }
  }
  requestTwice('add', (id, endpoint) => toRequestAction(id, endpoint, addRequest))
  if (random.happens('guest stays away', 40)) return steps
  steps.push({ at, action: startAction })
  const changes = random.happens('guest leaves', 75) ? ['promote', 'remove'] : ['promote']
  for (const kind of changes as readonly ('promote' | 'remove')[]) {
    at += ms(500) + pause('before change')
    const change = { kind, member, hosts: [ip] }
    requestTwice(kind, (id, endpoint) => {
      return {
        kind: 'member',
        id,
        from: 'operator',
        endpoint,
        change,
        timeoutUs: REQUEST_TIMEOUT_US,
      }
    })
  }
  return steps
}
