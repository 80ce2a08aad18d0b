// Describes why etcd exited, in the words of its own log.

import { findEtcdError } from '../../analysis/health/etcd-error.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import type { TraceEvent } from '../../world/trace-record.ts'
import type { RunView } from './run-view.ts'

/**
 * Formats the errors of several machines: `etcd is not running on m1 to m3: ERROR`. Errors that
 * differ only in the machine's name or in numbers, such as addresses, count as one.
 */
export function formatEtcdErrors(
  errors: ReadonlyMap<string, string>,
  state: 'is not running' | 'exited' | 'stays down',
): string {
  const groups = new Map<string, { readonly error: string; readonly machines: string[] }>()
  for (const [machine, error] of errors) {
    const key = error.replaceAll(machine, '').replace(/[\da-f]*\d[\da-f]*/g, '')
    const group = groups.get(key) ?? { error: error.replace(/\.$/, ''), machines: [] }
    groups.set(key, group)
    group.machines.push(machine)
  }
  return [...groups.values()]
    .map(({ error, machines }) => `etcd ${state} on ${formatNameList(machines)}: ${error}`)
    .join('; ')
}

const PROCESS_KINDS = new Set(['process.started', 'process.exited', 'journal.line', 'etcd.failed'])

/** Describes the machines whose etcd exited with an error and is not running. Empty if none did. */
export function describeEtcdFailures(view: RunView): string {
  const running = new Set(view.members().map(({ machine }) => machine))
  const errors = new Map<string, string>()
  const sinceStart = new Map<string, TraceEvent[]>()
  for (const { machine, event } of view.eventsOfKind(PROCESS_KINDS, 'unrepeated')) {
    if (machine === null || running.has(machine)) continue
    if (event.kind === 'process.started' && isEtcd(event.program)) sinceStart.set(machine, [])
    sinceStart.get(machine)?.push(event)
    if (event.kind !== 'process.exited' || !isEtcd(event.program)) continue
    if (event.code === null || event.code === 0) errors.delete(machine)
    else errors.set(machine, findEtcdError(sinceStart.get(machine) ?? [], event.code))
  }
  return formatEtcdErrors(errors, 'is not running')
}
