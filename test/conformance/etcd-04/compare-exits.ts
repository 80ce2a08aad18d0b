import type { Recording } from './recording.ts'
import type { ReplayResult } from './replay.ts'
import { durationTolerance, failedDialTolerance } from './rules.ts'
import { hostName } from './topology.ts'

/** Compares each process exit: the code, whether the operator killed it, and the running time. */
export function compareExits(
  recording: Recording,
  { run, endMs }: ReplayResult,
): string | undefined {
  for (const real of recording.exits) {
    if (real.t_ms >= endMs) continue
    const isSameBoot = (entry: { readonly machine: string; readonly boot: number }) =>
      entry.machine === real.machine && entry.boot === real.boot
    const sim = run.exits.find(isSameBoot)
    const label = `${real.machine} boot ${real.boot} exit`
    if (sim === undefined) return `${label}: still running, recorded code ${real.code}`
    const by = sim.signal === null ? 'itself' : 'operator'
    if (sim.code !== real.code || by !== real.by) {
      return `${label}: code ${sim.code} by ${by}, recorded ${real.code} by ${real.by}`
    }
    const boot = recording.expectedRandom.boots.find(isSameBoot)
    const realMs = real.ran_ms - (boot?.processStart_ms ?? 0)
    const simMs = (sim.at - (run.starts.find(isSameBoot)?.at ?? 0)) / 1000
    const isNear = real.by === 'operator' || Math.abs(realMs - simMs) <= durationTolerance(realMs)
    if (!isNear) return `${label}: ran ${simMs} ms, recorded ${realMs} ms`
  }
  return undefined
}

/** R17: compares the number of failed dials per source, target and kind of failure. */
export function compareFailures(
  recording: Recording,
  { run, endMs }: ReplayResult,
): string | undefined {
  for (const real of recording.connectionFailures) {
    const failure = real.result.includes('refused') ? 'refused' : 'dial-timeout'
    const to = hostName(recording, real.to)
    const count = run.failures.filter(
      (sim) =>
        sim.from === real.from &&
        sim.to === to &&
        sim.port === real.port &&
        sim.failure === failure &&
        sim.at / 1000 < endMs,
    ).length
    if (Math.abs(count - real.count) <= failedDialTolerance(real.count)) continue
    return `${real.from} to ${to}:${real.port} ${failure}: ${count} times, recorded ${real.count}`
  }
  return undefined
}
