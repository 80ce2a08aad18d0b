// Recognizes the rows of scripts/docs/departures.yaml that scenarios can reach.

import { isKnownDeparture } from '../../../scripts/docs/departures.ts'
import { ms } from '../../../src/base/time.ts'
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

const restoresMemberDatabase = (scenario: Scenario): boolean =>
  actionsOf(scenario).some(
    (action) =>
      action.kind === 'etcdctl' &&
      /^snapshot restore .*\/member\/snap\/db/.test(action.args.join(' ')),
  )

/** Returns the keys that are put at most one batch interval before a SIGKILL or a power loss. */
function listKeysOfLastBatch({ steps }: Scenario): readonly string[] {
  const kills = steps.filter(({ actions }) =>
    actions.some(
      (one) => one.kind === 'crash' || (one.kind === 'kill' && one.signal === 'SIGKILL'),
    ),
  )
  return steps
    .filter(({ at }) => kills.some((kill) => at <= kill.at && kill.at - at <= ms(100)))
    .flatMap(({ actions }) => actions)
    .flatMap((one) => (one.kind === 'etcdctl' && one.args[0] === 'put' ? one.args.slice(1, 2) : []))
}

/** Returns true if the real member lists what the simulated one does, except some of these keys. */
function lacksOnly(keys: readonly string[], row: Row): boolean {
  const others = (listing: string) =>
    (listing.match(/^.+(\n.*)?$/gm) ?? [])
      .filter((pair) => !keys.some((key) => pair.startsWith(`${key}\n`)))
      .join('\n')
  return lacksKeys(row) && others(row.simulated) === others(row.real)
}

/** Returns true if both sides list NOSPACE alarms and nothing else. */
const listsSpaceAlarms = ({ simulated, real }: Row): boolean =>
  `${simulated}\n${real}`.split('\n').every((line) => line.includes('alarm:NOSPACE'))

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
  'batched-database-commit': {
    isShownBy: (row, scenario) =>
      restoresMemberDatabase(scenario) && lacksOnly(listKeysOfLastBatch(scenario), row),
  },
  'database-size': {
    isShownBy: ({ simulated, real }) =>
      simulated.includes('database space exceeded') !== real.includes('database space exceeded'),
    // A write that only one side has accepted changes the keys and every later revision.
    // Each member checks the size of its own database, so the number of alarms varies too.
    affects: (row) =>
      /^keys on | etcdctl (get|del|compaction) /.test(row.label) || listsSpaceAlarms(row),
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
