import type { Simulation } from '../../../harness/run/simulation.ts'
import { stateOf } from '../../../harness/run/view/state.ts'
import { type Pace, sayPace } from '../pace.ts'

/** How a world is reached from outside. */
interface Outside {
  readonly pace: Pace
  /** Ports that cannot be, as `address:port`: another program has them. */
  readonly taken: ReadonlySet<string>
}

/** Everything there is to see of a run, in a fixed order: the answer to `GET /_sim/state`. */
export function viewState(run: Simulation, { pace, taken }: Outside): object {
  const { scenario, edition, seed, time, date, machines, members, registry } = stateOf(run)
  return {
    scenario,
    edition,
    seed,
    pace: sayPace(pace),
    time,
    date,
    events: run.events,
    lastSeq: run.trace.length,
    fingerprint: run.fingerprint,
    machines,
    members,
    ports: run.listening().map(({ host, addresses, port, mode }) => {
      const isTaken = addresses.some((address) => taken.has(`${address}:${port}`))
      return { host, port, addresses, mode: isTaken ? 'taken' : mode }
    }),
    registry,
    violations: run.violations(),
    diagnoses: run.diagnoses(),
  }
}
