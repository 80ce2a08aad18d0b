import { unreachable } from '../../../../base/unreachable.ts'
import type { ConnectionFailure } from '../../../../sim/network/http.ts'
import type { Recorded } from '../../../../world/trace/event.ts'
import { isEtcd } from '../../../../world/trace/is-etcd.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { inTurn } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine that has no cluster yet got no answer from the discovery service, so its etcd ended.
 *
 * A member that restarts is only warned: it knows its cluster from its log. Only a machine whose
 * boot failed is diagnosed.
 */
export const serviceUnreachable: DiagnosisRule = {
  names: ['service-unreachable'],
  detect: (facts, symptoms) =>
    oncePerMachine(refusals(facts.events)).map((one) => diagnose(facts, symptoms, one)),
}

/** The last failure of a machine's own requests, and the number of the event. */
interface Failure {
  readonly seq: number
  readonly failure: ConnectionFailure
}

interface Unreached {
  readonly machine: string
  readonly refusedAt: number
  readonly failures: readonly Failure[]
}

function refusals(events: readonly Recorded[]): readonly Unreached[] {
  const failures = new Map<string, Failure[]>()
  const found: Unreached[] = []
  for (const { machine, seq, event } of events) {
    if (machine === null) continue
    if (event.kind === 'process.started' && isEtcd(event.program)) {
      failures.set(machine, [])
    }
    if (event.kind === 'http.failed') {
      const { failure } = event
      failures.set(machine, [...(failures.get(machine) ?? []), { seq, failure }])
    }
    if (event.kind !== 'discovery.failed' || event.reason !== 'service-unreachable') continue
    found.push({ machine, refusedAt: seq, failures: failures.get(machine) ?? [] })
  }
  return found
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, refusedAt, failures }: Unreached,
): Finding {
  const tries = failures.slice(-TRIES)
  return {
    name: 'service-unreachable',
    machine,
    sentence: `${machine} could not reach the discovery service${tries.map(formatFailure).at(-1) ?? ''}. Without a cluster to go back to, its etcd ends and is started again every ten seconds.`,
    remedy:
      'Give the machine a way out to the service, or run a discovery service of your own that it can reach and write its URL into the user-data.',
    ...fromEvidence(facts, [...tries.map(({ seq }) => seq), refusedAt]),
    explains: bootSymptoms(symptoms, machine),
    fixes: [inTurn([[{ kind: 'discovery', state: 'up' }, { kind: 'heal' }]])],
  }
}

/** The client tries each request twice. */
const TRIES = 2

function formatFailure({ failure }: Failure): string {
  switch (failure) {
    case 'refused':
      return ': its host refuses every call'
    case 'no-route':
      return ': no host has its address'
    case 'unknown-host':
      return ': its name does not resolve'
    case 'dial-timeout':
    case 'header-timeout':
    case 'total-timeout':
      return ': nothing answers there'
    case 'reset':
      return ': it breaks every connection, as it does when its own storage is down'
    default:
      return unreachable(failure)
  }
}
