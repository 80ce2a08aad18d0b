// Recognizes the rows of scripts/docs/departures.yaml that scenarios can reach.

import { isKnownDeparture } from '../../../scripts/docs/departures.ts'
import { differs, type Row } from '../../../src/frontends/confirm/compare.ts'
import type { Scenario } from '../../../src/index.ts'

interface Departure {
  /** Returns true if a row that differs shows the departure itself. */
  readonly isShownBy: (row: Row, scenario: Scenario) => boolean
  /** Returns true if the departure can make a later row differ too. Default: no row. */
  readonly affects?: (row: Row) => boolean
}

const actionsOf = ({ steps }: Scenario) => steps.flatMap(({ actions }) => actions)

const forcesNewCluster = (scenario: Scenario): boolean =>
  actionsOf(scenario).some(
    (action) => action.kind === 'start' && action.args.includes('--force-new-cluster'),
  )

/** Returns true if the real member listed only keys and values that the simulated one has too. */
const lacksKeys = ({ label, simulated, real }: Row): boolean =>
  /^keys on | etcdctl get /.test(label) &&
  real.split('\n').every((line) => line === '' || simulated.split('\n').includes(line))

const DEPARTURES: Readonly<Record<string, Departure>> = {
  'stop-with-pending-call': {
    isShownBy: ({ simulated, real }) =>
      simulated.includes('code = Unavailable') && real.includes('timed out'),
  },
  'stop-with-silent-peer': {
    isShownBy: ({ simulated, real }, scenario) =>
      simulated === 'ended by SIGTERM' &&
      real === 'still running' &&
      actionsOf(scenario).some(({ kind }) => kind === 'crash'),
    // The process still holds its ports and data, so the member cannot be started again.
    affects: () => true,
  },
  'force-new-cluster-after-crash': {
    isShownBy: (row, scenario) => forcesNewCluster(scenario) && lacksKeys(row),
  },
  'database-size': {
    isShownBy: ({ simulated, real }) =>
      simulated.includes('database space exceeded') !== real.includes('database space exceeded'),
    // A write that only one side has accepted changes the keys and every later revision.
    affects: ({ label }) => /^keys on | etcdctl (get|del|compaction) /.test(label),
  },
}

/**
 * Excuses the differences of a real run that known departures explain.
 *
 * @returns The rows, in which the excused ones now agree, and the IDs of the departures.
 */
export function excuseDepartures(
  rows: readonly Row[],
  scenario: Scenario,
): { readonly rows: readonly Row[]; readonly departures: readonly string[] } {
  const known = Object.entries(DEPARTURES).filter(([id]) =>
    isKnownDeparture(id, scenario.etcdVersion),
  )
  const shown = new Set<string>()
  const excused = rows.map((row) => {
    if (!differs(row)) return row
    const [id] =
      known.find(([, { isShownBy }]) => isShownBy(row, scenario)) ??
      known.find(([earlier, { affects }]) => shown.has(earlier) && affects?.(row)) ??
      []
    if (id === undefined) return row
    shown.add(id)
    return { ...row, real: row.simulated }
  })
  return { rows: excused, departures: [...shown] }
}
