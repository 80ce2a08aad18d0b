import type { Simulation } from '../../../harness/run/simulation.ts'
import { captureState } from '../../../harness/run/view/state.ts'
import { formatSpeed, type Speed } from '../speed.ts'

interface GatewayStatus {
  readonly speed: Speed
  /** Ports (`address:port`) that could not be opened because another process uses them. */
  readonly portsInUse: ReadonlySet<string>
}

/** Builds the body of `GET /_sim/state`, with its fields in a fixed order. */
export function buildStateResponse(run: Simulation, { speed, portsInUse }: GatewayStatus): object {
  const { scenario, etcdVersion, seed, time, date, machines, members, registry } = captureState(run)
  return {
    scenario,
    etcdVersion,
    seed,
    speed: formatSpeed(speed),
    time,
    date,
    events: run.eventCount,
    lastSeq: run.trace.length,
    fingerprint: run.fingerprint,
    machines,
    members,
    ports: run.openPorts().map(({ host, addresses, port, mode }) => {
      const isInUse = addresses.some((address) => portsInUse.has(`${address}:${port}`))
      return { host, port, addresses, mode: isInUse ? 'in-use' : mode }
    }),
    registry,
    violations: run.violations(),
    diagnoses: run.diagnoses(),
  }
}
