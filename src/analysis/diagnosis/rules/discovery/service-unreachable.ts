import { unreachable } from '../../../../base/unreachable.ts'
import type { ConnectionFailure } from '../../../../sim/network/http.ts'
import { isEtcd } from '../../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../../world/trace-record.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { advice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * etcd exited because it could not reach the discovery service to bootstrap.
 *
 * A restarting member is not reported: it logs a warning and finds its peers in its Raft log.
 */
export const serviceUnreachable: DiagnosisRule = {
  names: ['service-unreachable'],
  detect: (facts, symptoms) =>
    oncePerMachine(findUnreachableFailures(facts.events)).map((record) =>
      diagnose(facts, symptoms, record),
    ),
}

/** A failed HTTP request and the sequence number of its event. */
interface Failure {
  readonly seq: number
  readonly failure: ConnectionFailure
}

interface UnreachableFailure {
  readonly machine: string
  readonly failedSeq: number
  readonly failures: readonly Failure[]
}

function findUnreachableFailures(events: readonly TraceRecord[]): readonly UnreachableFailure[] {
  const failures = new Map<string, Failure[]>()
  const found: UnreachableFailure[] = []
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
    found.push({ machine, failedSeq: seq, failures: failures.get(machine) ?? [] })
  }
  return found
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, failedSeq, failures }: UnreachableFailure,
): Finding {
  const tries = failures.slice(-TRIES)
  return {
    name: 'service-unreachable',
    machine,
    causeText: `${machine} could not reach the discovery service${tries.map(formatFailure).at(-1) ?? ''}. It has no existing cluster to rejoin, so etcd exits and systemd restarts it every 10 seconds.`,
    fix: advice(
      'Give the machine network access to the discovery service, or run your own discovery service that it can reach and put that URL in the user-data.',
    ),
    ...fromEvidence(facts, [...tries.map(({ seq }) => seq), failedSeq]),
    explains: bootSymptoms(symptoms, machine),
  }
}

/** The client tries each request twice. */
const TRIES = 2

function formatFailure({ failure }: Failure): string {
  switch (failure) {
    case 'refused':
      return ': the connection was refused'
    case 'no-route':
      return ': there is no route to the host'
    case 'unknown-host':
    case 'lookup-timeout':
      return ': its host name does not resolve'
    case 'dial-timeout':
    case 'header-timeout':
    case 'total-timeout':
      return ': the request timed out'
    case 'scheme-mismatch':
    case 'certificate-required':
      return ': the TLS handshake failed'
    case 'reset':
      return ': the connection was reset, which happens when the etcd behind the service is down'
    default:
      return unreachable(failure)
  }
}
