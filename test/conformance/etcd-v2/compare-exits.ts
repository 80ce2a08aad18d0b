import type { Recording } from './recording.ts'
import type { ReplayResult } from './replay.ts'

/** E15: compares the exit codes, signals and exit times of a machine's processes, in order. */
export function* compareExits(
  recording: Recording,
  { run, endMs }: ReplayResult,
  machine: string,
): Generator<string> {
  const real = (recording.exitCodes[machine] ?? []).filter(({ t_ms: tMs }) => tMs <= endMs)
  const sim = run.exits.filter((exit) => exit.machine === machine && exit.atMs <= endMs)
  for (let position = 0; position < Math.max(real.length, sim.length); position += 1) {
    const [recorded, simulated] = [real[position], sim[position]]
    const expected = formatExit(recorded, recorded?.t_ms)
    const actual = formatExit(simulated, simulated?.atMs)
    const isSame =
      recorded?.code === simulated?.code &&
      recorded?.signal === simulated?.signal &&
      isNear(recorded?.t_ms, simulated?.atMs)
    if (isSame) continue
    yield `${machine} exit ${position + 1}: ${actual}, recorded ${expected}`
    return
  }
}

/** E13: allowed difference in exit time. */
const EXIT_TOLERANCE_MS = 400

function isNear(realMs = 0, simMs = 0): boolean {
  return Math.abs(realMs - simMs) <= EXIT_TOLERANCE_MS
}

function formatExit(
  exit: { readonly code: number | null; readonly signal: string | null } | undefined,
  atMs = 0,
): string {
  return exit === undefined ? 'none' : `${exit.code ?? exit.signal} at ${Math.round(atMs)} ms`
}
