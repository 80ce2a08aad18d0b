import { formatElapsed } from '../../base/text/format-time.ts'
import { type Micros, seconds } from '../../base/time.ts'
import type { Action } from '../../world/actions/action.ts'

/** Formats a time for a diagnosis: `10 s`, `12.5 s`. */
export const formatTime = (at: Micros): string =>
  at < seconds(1000) ? `${Math.round(at / 100_000) / 10} s` : formatElapsed(at)

/** Elides the middle of a long error: Go errors start with the operation and end with the cause. */
export const elide = (text: string): string =>
  text.length <= 200
    ? text
    : `${text.slice(0, 70).replace(/ \S*$/, '')} … ${text.slice(-100).replace(/^\S* /, '')}`

/** Describes an action that can cut off a client or a member. Returns undefined for any other. */
export function formatFault(action: Action): string | undefined {
  const hosts = (host: string) => (host === '*' ? 'any machine' : host)
  switch (action.kind) {
    case 'partition':
      return `the partition between ${action.groups.map((group) => group.join(', ')).join(' and ')}`
    case 'partition-oneway':
      return `the cut link from ${hosts(action.from)} to ${hosts(action.to)}`
    case 'hold':
      return `the held link from ${hosts(action.from)} to ${hosts(action.to)}`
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

/** Follows a statement that a file or unit does not exist, which may be a limit of the model. */
export const IMAGE_LIMIT =
  'etcdsim has only part of a real image, and runs no scripts that would add to it, so this may work on a real machine.'
