import { formatNameList } from '../../../../base/text/name-list.ts'
import type { Action } from '../../../../world/runtime/action.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { hostOf, runningOn } from '../../facts/members.ts'
import type { Missing, Quorum } from '../../facts/quorum.ts'
import { startAgain } from '../../fixes/fix.ts'
import { formatTime } from '../../text.ts'

/** Formats which members are missing and why. Members that are missing for the same reason share a clause. */
export function formatMissing(facts: RunFacts, { missing }: Pick<Quorum, 'missing'>): string {
  const groups = new Map<string, { readonly absence: Absence; readonly machines: string[] }>()
  for (const one of missing) {
    const absence = classifyAbsence(facts, one)
    const key = JSON.stringify(absence)
    const group = groups.get(key) ?? { absence, machines: [] }
    group.machines.push(one.machine ?? hostOf(one.listed.url))
    groups.set(key, group)
  }
  return [...groups.values()]
    .map(
      ({ absence, machines }) =>
        `${formatNameList(machines)} ${formatAbsence(absence, machines.length > 1)}`,
    )
    .join('; ')
}

/** Why a member is missing. `since` is rounded as it is shown. */
type Absence =
  | { readonly why: 'not-begun' }
  | { readonly why: 'never-started'; readonly since: string; readonly url: string }
  | { readonly why: 'exited'; readonly since: string; readonly words: string }
  | {
      readonly why:
        | 'other-cluster'
        | 'disk-lost'
        | 'partitioned'
        | 'moved'
        | 'paused'
        | 'removed'
        | 'idle'
        | 'down'
      readonly since: string
    }

function classifyAbsence(facts: RunFacts, { machine, listed, why, at }: Missing): Absence {
  const since = formatTime(at)
  if (why === 'not-begun') return { why }
  if (why === 'never-started') {
    const isRunning = runningOn(facts, machine ?? '') !== undefined
    return isRunning ? { why: 'other-cluster', since } : { why, since, url: listed.url }
  }
  if (why !== 'stopped' && why !== 'off') return { why, since }
  const start = facts.starts.findLast((one) => one.machine === machine && one.id === listed.id)
  if (why === 'stopped' && start?.end?.violationExpected === false && start.words !== '')
    return { why: 'exited', since, words: start.words }
  return { why: isIdle(facts, machine) ? 'idle' : 'down', since }
}

function formatAbsence(absence: Absence, isPlural: boolean): string {
  const [has, was] = isPlural ? ['have', 'were'] : ['has', 'was']
  if (absence.why === 'not-begun') return `${has} never been started`
  const { since } = absence
  switch (absence.why) {
    case 'other-cluster':
      return `${was} added at ${since}, and the etcd there belongs to another cluster by its data`
    case 'never-started':
      return `${was} added at ${since}, and nobody has answered at ${absence.url} yet`
    case 'disk-lost':
      return isPlural
        ? `lost their disks at ${since} and have been strangers since`
        : `lost its disk at ${since} and has been a stranger since`
    case 'partitioned':
      return `${has} been cut off since ${since}`
    case 'moved':
      return `${has} been at another address than the list says since ${since}`
    case 'paused':
      return `${has} been frozen since ${since}`
    case 'removed':
      return `${was} taken off the list at ${since}, so that no etcd runs there any more`
    case 'exited':
      return `ended by ${isPlural ? 'themselves' : 'itself'} at ${since} ("${absence.words}")`
    case 'idle':
      return `${has} run no etcd since ${since}`
    case 'down':
      return `${has} been down since ${since}`
  }
}

/** Whether a machine is on, but nothing has started its etcd again. */
export const isIdle = (facts: RunFacts, machine = ''): boolean =>
  !facts.down.has(machine) && runningOn(facts, machine) === undefined

export function bringBack(
  { starts }: RunFacts,
  { machine = '', why }: Missing,
): readonly Action[] {
  const last = starts.findLast((start) => start.machine === machine)
  if (why === 'paused') return [{ kind: 'resume', machine }]
  if (why === 'partitioned') return []
  const boot = { kind: 'boot', machine } as const
  return last?.byHand == null ? [boot] : [boot, startAgain(last)]
}
