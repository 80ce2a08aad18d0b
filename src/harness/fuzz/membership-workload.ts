import { type Micros, ms, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { PlannedStep } from '../../world/runtime/config.ts'
import type { FuzzRandom } from './prng-streams.ts'
import { call } from './v3-workload.ts'
import { requestOf } from './workload.ts'

/** A machine beside the founders of a cluster, which no fault strikes. */
export interface Guest {
  readonly name: string
  readonly ip: string
  /** Starts its etcd, which joins those that are there. */
  readonly starting: Action
}

/** When a guest comes, and whom it asks. */
export interface Visit {
  readonly guest: Guest
  readonly from: Micros
  readonly until: Micros
  /** Client URLs of the founders. */
  readonly endpoints: readonly string[]
}

const TIMEOUT = seconds(5)

/**
 * A cluster that grows and shrinks during a storm: a learner is added, and never comes; or it comes, is made a voter
 * when it has caught up, and most often leaves again. Each change is asked for twice, for faults strike whoever is
 * asked. None of it may cost the founders a member that they can do without.
 */
export function planVisit(random: FuzzRandom, visit: Visit): readonly PlannedStep[] {
  const { guest, from, until } = visit
  const { name: member, ip, starting } = guest
  const pause = (purpose: string): Micros => {
    return random.span(purpose, ms(100), Math.max(ms(200), Math.floor((until - from) / 6)))
  }
  let at = from
  const addition = { peerUrls: [`http://${ip}:2380`], isLearner: true }
  const asked = call('etcdserverpb.Cluster/MemberAdd', addition)
  const steps: PlannedStep[] = []
  const askTwice = (id: string, ask: (id: string, endpoint: string) => Action): void => {
    for (const number of [1, 2]) {
      steps.push({ at, does: ask(`${id}-${number}`, random.pick('asked member', visit.endpoints)) })
      at += pause('between changes')
    }
  }
  askTwice('add', (id, endpoint) => requestOf(id, endpoint, asked))
  if (random.happens('guest stays away', 40)) return steps
  steps.push({ at, does: starting })
  const changes = random.happens('guest leaves', 75) ? ['promote', 'remove'] : ['promote']
  for (const kind of changes as readonly ('promote' | 'remove')[]) {
    at += ms(500) + pause('before change')
    const change = { kind, member, hosts: [ip] }
    askTwice(kind, (id, endpoint) => {
      return { kind: 'member', id, via: 'operator', endpoint, change, timeoutUs: TIMEOUT }
    })
  }
  return steps
}
