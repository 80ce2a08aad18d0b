// Recognizes the rows of scripts/docs/departures.yaml that scenarios can reach.

import type { EtcdVersion } from '../../base/version.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { differs, type Row } from './compare.ts'

interface Departure {
  /** Default: all. */
  readonly releases?: readonly EtcdVersion[]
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
  /^keys on |^\S+ key |^\S+ etcdctl get /.test(label) &&
  real.split('\n').every((line) => line === '' || simulated.split('\n').includes(line))

/** Returns true if both sides list NOSPACE alarms and nothing else. */
const listsSpaceAlarms = ({ simulated, real }: Row): boolean =>
  `${simulated}\n${real}`.split('\n').every((line) => line.includes('alarm:NOSPACE'))

export const DEPARTURES: Readonly<Record<string, Departure>> = {
  'stop-with-pending-call': {
    releases: ['3.4', '3.5'],
    isShownBy: ({ simulated, real }) =>
      simulated.includes('code = Unavailable') && real.includes('timed out'),
  },
  'lost-publish': {
    isShownBy: ({ label, simulated, real, realLog = '' }) => {
      // One request timeout of 7 s, and perhaps an election.
      const delay = Number.parseFloat(real) - Number.parseFloat(simulated)
      return (
        label.startsWith('time until ready') &&
        delay > 0 &&
        delay < 9 &&
        /publish.*request timed out/.test(realLog)
      )
    },
  },
  'exit-code-before-ready': {
    releases: ['3.5'],
    isShownBy: ({ simulated, real }) =>
      simulated === 'exit code 0' && /^exit code 1: .*server is stopping/.test(real),
  },
  'force-new-cluster-after-crash': {
    releases: ['3.4'],
    isShownBy: (row, scenario) => forcesNewCluster(scenario) && lacksKeys(row),
  },
  'database-size': {
    isShownBy: ({ simulated, real }) =>
      simulated.includes('database space exceeded') !== real.includes('database space exceeded'),
    // A write that only one side has accepted changes the keys and every later revision.
    // Each member checks the size of its own database, so the number of alarms varies too.
    affects: (row) =>
      /^keys on |^\S+ key |^\S+ etcdctl (get|del|compaction) /.test(row.label) ||
      listsSpaceAlarms(row),
  },
}

/** Returns the rows, with `departure` set in those whose difference a known departure explains. */
export function nameDepartures(rows: readonly Row[], scenario: Scenario): readonly Row[] {
  const known = Object.entries(DEPARTURES).filter(
    ([, { releases }]) => releases?.includes(scenario.etcdVersion) ?? true,
  )
  const shown = new Set<string>()
  return rows.map((row) => {
    if (!differs(row)) return row
    const [id] =
      known.find(([, { isShownBy }]) => isShownBy(row, scenario)) ??
      known.find(([earlier, { affects }]) => shown.has(earlier) && affects?.(row)) ??
      []
    if (id === undefined)
      return shown.has('lost-publish')
        ? { ...row, caveat: 'a late start has delayed the steps' }
        : row
    shown.add(id)
    return { ...row, departure: id }
  })
}
