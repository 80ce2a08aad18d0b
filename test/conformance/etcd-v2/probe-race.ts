import type { LogRecord, Recording } from './recording.ts'

const PROBE_INTERVAL_MS = 4000
/** A probe races with a peer that opens or closes its port within this time of it. */
const RACE_WINDOW_MS = 250

/**
 * E14: returns true for a `health check for peer` line that may depend on a probe which met that
 * peer's start or exit. The outcome also decides when the next checks are (after 5 s or 30 s), so it
 * affects all lines until the member restarts.
 */
export function followsProbeRace(
  recording: Pick<Recording, 'logs' | 'exitCodes'>,
  machine: string,
  { text, atMs }: { readonly text: string; readonly atMs: number },
): boolean {
  const [, peer] = /health check for peer (\w+) /.exec(text) ?? []
  if (peer === undefined) return false
  const started = (recording.logs[machine] ?? []).findLast(
    ({ t_ms, msg }) => t_ms <= atMs && msg === `starting peer ${peer}...`,
  )
  if (started === undefined) return false
  return portChangeTimes(recording, peer).some((changeMs) => {
    const sinceMs = changeMs - started.t_ms
    const probes = Math.max(1, Math.round(sinceMs / PROBE_INTERVAL_MS))
    return changeMs <= atMs && Math.abs(sinceMs - probes * PROBE_INTERVAL_MS) <= RACE_WINDOW_MS
  })
}

/** A member binds its peer port right after its first line, and serves it later. */
const isPortChange = ({ msg = '' }: LogRecord): boolean =>
  msg.startsWith('etcd Version') || msg.startsWith('listening for peers')

function portChangeTimes(
  { logs, exitCodes }: Pick<Recording, 'logs' | 'exitCodes'>,
  member: string,
): readonly number[] {
  return Object.entries(logs).flatMap(([machine, records]) => {
    if (!records.some(({ msg }) => msg?.includes(`starting member ${member} `))) return []
    return [...records.filter(isPortChange), ...(exitCodes[machine] ?? [])].map(({ t_ms }) => t_ms)
  })
}
