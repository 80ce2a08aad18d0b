import { sayNames } from '../../../../base/text/name-list.ts'
import type { Intervention } from '../../../../world/runtime/action.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { hostOf, runningOn } from '../../facts/members.ts'
import type { Missing, Quorum } from '../../facts/quorum.ts'
import { startAgain } from '../../fixes/fix.ts'
import { formatTime } from '../../symptom.ts'

/** Who is missing, and why: those who went alike in one breath. */
export function formatMissing(facts: RunFacts, { missing }: Pick<Quorum, 'missing'>): string {
  const groups = new Map<string, string[]>()
  for (const one of missing) {
    const why = whyMissing(facts, one)
    groups.set(why, [...(groups.get(why) ?? []), one.machine ?? hostOf(one.listed.url)])
  }
  return [...groups]
    .map(([why, machines]) => {
      const one = why
        .replace('HAS', 'has')
        .replace('WAS', 'was')
        .replace('ITSELF', 'itself')
        .replace('ITS', 'its')
      const many = why
        .replace('HAS', 'have')
        .replace('WAS', 'were')
        .replace('ITSELF', 'themselves')
        .replace('ITS disk', 'their disks')
        .replace('a stranger', 'strangers')
      return `${sayNames(machines)} ${machines.length === 1 ? one : many}`
    })
    .join('; ')
}

function whyMissing(facts: RunFacts, { machine, listed, why, at }: Missing): string {
  const { starts } = facts
  const start = starts.findLast((one) => one.machine === machine && one.id === listed.id)
  const since = formatTime(at)
  switch (why) {
    case 'not-begun':
      return 'HAS never been started'
    case 'never-started':
      if (runningOn(facts, machine ?? '') !== undefined) {
        return `WAS added at ${since}, and the etcd there belongs to another cluster by its data`
      }
      return `WAS added at ${since}, and nobody has answered at ${listed.url} yet`
    case 'disk-lost':
      return `lost ITS disk at ${since} and HAS been a stranger since`
    case 'cut-off':
      return `HAS been cut off since ${since}`
    case 'moved':
      return `HAS been at another address than the list says since ${since}`
    case 'paused':
      return `HAS been frozen since ${since}`
    case 'removed':
      return `WAS taken off the list at ${since}, so that no etcd runs there any more`
    case 'stopped':
      return start?.end?.isMeant === false && start.words !== ''
        ? `ended by ITSELF at ${since} ("${start.words}")`
        : sayDown(facts, machine, since)
    case 'off':
      return sayDown(facts, machine, since)
  }
}

const sayDown = (facts: RunFacts, machine: string | undefined, since: string): string =>
  isIdle(facts, machine) ? `HAS run no etcd since ${since}` : `HAS been down since ${since}`

/** Whether a machine is on, but nothing has started its etcd again. */
export const isIdle = (facts: RunFacts, machine = ''): boolean =>
  !facts.down.has(machine) && runningOn(facts, machine) === undefined

export function bringBack(
  { starts }: RunFacts,
  { machine = '', why }: Missing,
): readonly Intervention[] {
  const last = starts.findLast((start) => start.machine === machine)
  if (why === 'paused') return [{ kind: 'resume', machine }]
  if (why === 'cut-off') return []
  const boot = { kind: 'boot', machine } as const
  return last?.byHand == null ? [boot] : [boot, startAgain(last)]
}
