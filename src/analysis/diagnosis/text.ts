import { formatElapsed } from '../../base/text/format-time.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { type Micros, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { HealthProblem } from './facts/facts.ts'

/** Formats a time for a diagnosis: `10 s`, `12.5 s`. */
export const formatTime = (at: Micros): string =>
  at < seconds(1000) ? `${Math.round(at / 100_000) / 10} s` : formatElapsed(at)

const PROBLEM_TEXTS: Readonly<Record<HealthProblem['kind'], (names: string) => string>> = {
  stopped: (names) => `the scenario leaves ${names} stopped`,
  'not-running': (names) => `etcd is not running on ${names}`,
  'not-started': (names) => `etcd was never started on ${names}`,
  'disk-lost': (names) => `the member list includes ${names}, whose data is gone`,
  'no-leader': (names) => `there is no leader on ${names}`,
  lagging: (names) => `new writes do not reach ${names}`,
  'separate-cluster': (names) => `a separate cluster runs on ${names}`,
  diverged: (names) => `the data on ${names} differs from the leader's`,
  learner: (names) => `the learner on ${names} does not vote or serve writes`,
  proxy: (names) => `a proxy runs on ${names} instead of the member that the cluster expects`,
  'peer-unreachable': (names) => `other members cannot connect to ${names}`,
  'client-unreachable': (names) => `nothing listens at the advertised client URL of ${names}`,
  'stranded-keys': (names) => `the cluster lacks keys that are on the disk of ${names}`,
}

/** Formats health problems as clauses. Machines with the same problem share one. */
export const formatProblems = (problems: readonly HealthProblem[]): string =>
  [...new Set(problems.map(({ kind }) => kind))]
    .map((kind) => {
      const own = problems.filter((problem) => problem.kind === kind)
      return PROBLEM_TEXTS[kind](formatNameList(own.map(({ machine }) => machine)))
    })
    .join('; ')

/** Elides the middle of a long error: Go errors start with the operation and end with the cause. */
export const elide = (text: string): string =>
  text.length <= 200 ? text : `${text.slice(0, 70)} … ${text.slice(-100)}`

/** Describes an action that can cut off a client or a member. Returns undefined for any other. */
export function formatFault(action: Action): string | undefined {
  const hosts = (host: string) => (host === '*' ? 'any machine' : host)
  switch (action.kind) {
    case 'partition':
      return `the partition between ${action.groups.map((group) => group.join(', ')).join(' and ')}`
    case 'partition-oneway':
    case 'block':
      return `the cut link from ${hosts(action.from)} to ${hosts(action.to)}`
    case 'delay':
      return `the delay of ${formatElapsed(action.byUs)} from ${hosts(action.from)} to ${hosts(action.to)}`
    case 'firewall':
      return action.action === 'accept' ? undefined : `the firewall in front of ${hosts(action.to)}`
    case 'stop':
    case 'crash':
    case 'pause':
    case 'reboot':
      return `the ${action.kind} of ${action.machine}`
    case 'kill':
      return `the end of ${action.program} on ${action.machine}`
    default:
      return undefined
  }
}
