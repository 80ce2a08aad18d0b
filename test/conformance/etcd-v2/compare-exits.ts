import type { Played } from './played.ts'
import type { Recording } from './recording.ts'

/** E15: how a machine's processes ended, in order. */
export function* compareExits(
  recording: Recording,
  { run, endMs }: Played,
  machine: string,
): Generator<string> {
  const real = (recording.exitCodes[machine] ?? []).filter(({ t_ms: tMs }) => tMs <= endMs)
  const sim = run.exits.filter((exit) => exit.machine === machine && exit.atMs <= endMs)
  for (let position = 0; position < Math.max(real.length, sim.length); position += 1) {
    const [recorded, simulated] = [real[position], sim[position]]
    const wanted = shown(recorded, recorded?.t_ms)
    const told = shown(simulated, simulated?.atMs)
    const isSame =
      recorded?.code === simulated?.code &&
      recorded?.signal === simulated?.signal &&
      isNear(recorded?.t_ms, simulated?.atMs)
    if (isSame) continue
    yield `${machine} exit ${position + 1}: ${told}, recorded ${wanted}`
    return
  }
}

/** E13: ends follow what caused them within this time. */
const END_TOLERANCE_MS = 400

function isNear(realMs = 0, simMs = 0): boolean {
  return Math.abs(realMs - simMs) <= END_TOLERANCE_MS
}

function shown(
  exit: { readonly code: number | null; readonly signal: string | null } | undefined,
  atMs = 0,
): string {
  return exit === undefined ? 'none' : `${exit.code ?? exit.signal} at ${Math.round(atMs)} ms`
}
