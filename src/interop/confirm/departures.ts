// Recognizes the rows of scripts/docs/departures.yaml that scenarios can reach, and that no other
// seed explains.

import { hostOf } from '../../base/address.ts'
import { seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { readCommand } from '../../etcd/etcdctl/command-line.ts'
import type { Response } from './clients.ts'
import { differs, type Row } from './compare.ts'
import type { Plan, PlannedProcess } from './plan.ts'

interface Departure {
  /** Default: all. */
  readonly releases?: readonly EtcdVersion[]
  /** True if etcd gives the simulated outcome in some runs, so that either one is accepted. */
  readonly isRace?: true
  /** True if any outcome after the start of the row's request or process can differ as a result. */
  readonly divertsRun?: true
  /** Returns true if a row that differs shows the departure itself. */
  readonly isShownBy: (row: Row, plan: Plan) => boolean
  /** Returns true if the departure can make a later row differ too. Default: no row. */
  readonly affects?: (row: Row) => boolean
}

/** Returns the name of a row's etcdctl command. */
const commandOf = ({ subject }: Row): string | undefined =>
  subject?.kind === 'request' && subject.action.kind === 'etcdctl'
    ? readCommand(subject.action).name
    : undefined

/** Returns the simulated and the real response of a row, or none if it compares durations. */
const responsesOf = ({ values }: Row): readonly Response[] =>
  values.kind === 'outcome' ? [values.simulated, values.real] : []

const listProcesses = ({ subjects }: Plan) => subjects.filter((one) => one.kind === 'process')

/** Returns the process of a row, or the one to which its HTTP request was sent. */
function findProcess({ subject }: Row, plan: Plan): PlannedProcess | undefined {
  if (subject?.kind !== 'request') return subject
  if (subject.action.kind !== 'request') return undefined
  const host = plan.names.get(hostOf(subject.action.url))
  const at = subject.startedAt
  return listProcesses(plan).find(
    ({ host: own, startedAt, endedAt = Infinity }) =>
      own === host && startedAt <= at && at < endedAt,
  )
}

export const DEPARTURES: Readonly<Record<string, Departure>> = {
  'commit-index-at-restart': {
    releases: ['3.4', '3.5', '3.6'],
    isRace: true,
    divertsRun: true,
    isShownBy: (row, plan) => {
      const { values, subject } = row
      const { followsMemberChange, readyAt = Infinity } = findProcess(row, plan) ?? {}
      if (followsMemberChange !== true) return false
      if (values.kind === 'ready') return values.real < values.simulated
      // A member that is not ready answers only on its peer port, where it lists the members.
      const isAnswered = responsesOf(row).filter(({ status }) => status === 200).length === 2
      return isAnswered && (subject?.startedAt ?? 0) < readyAt
    },
  },
  'exit-with-pending-post': {
    releases: ['3.4'],
    isRace: true,
    isShownBy: ({ values, subject }) =>
      subject?.kind === 'process' &&
      subject.readyAt === undefined &&
      subject.exit === 0 &&
      values.kind === 'end' &&
      Math.round((values.real - values.simulated) / seconds(1)) === 5,
  },
  'publish-before-panic': {
    releases: ['3.6'],
    isRace: true,
    divertsRun: true,
    isShownBy: ({ values }, plan) =>
      values.kind === 'ready' &&
      values.real === Infinity &&
      listProcesses(plan).some(({ version, exit }) => version === '3.4' && exit === 2),
  },
  'database-size': {
    isShownBy: (row) =>
      responsesOf(row).filter(({ text }) => text.includes('database space exceeded')).length === 1,
    // A write that only one side has accepted changes the keys and every later revision.
    // Each member checks the size of its own database, so the number of alarms varies too.
    affects: (row) =>
      commandOf(row)?.startsWith('alarm')
        ? responsesOf(row).every(({ text }) => text.includes('NOSPACE'))
        : ['get', 'del', 'compaction'].includes(commandOf(row) ?? ''),
  },
}

export const isListedRace = ({ departure = '' }: Row): boolean =>
  DEPARTURES[departure]?.isRace === true

/** Returns true if a row has a difference that no known departure explains. */
export const isUnlisted = (row: Row): boolean => differs(row) && row.departure === undefined

/**
 * Returns the rows, with `departure` set in those whose difference a known departure explains, and
 * `caveat` in those whose difference can follow from one.
 */
export function nameDepartures(rows: readonly Row[], plan: Plan): readonly Row[] {
  const shown = new Set<string>()
  const named = rows.map((row) => {
    if (!differs(row)) return row
    const version = row.subject?.version ?? plan.scenario.etcdVersion
    const known = Object.entries(DEPARTURES).filter(
      ([, { releases }]) => releases?.includes(version) ?? true,
    )
    const [id] =
      known.find(([, { isShownBy }]) => isShownBy(row, plan)) ??
      known.find(([earlier, { affects }]) => shown.has(earlier) && affects?.(row)) ??
      []
    if (id === undefined) return row
    shown.add(id)
    return { ...row, departure: id }
  })
  const causes = named.filter(({ departure = '' }) => DEPARTURES[departure]?.divertsRun)
  return named.map((row) => {
    const cause = causes.find(({ subject, at }) => (subject?.startedAt ?? at) <= row.at)
    if (cause === undefined || !isUnlisted(row)) return row
    return { ...row, caveat: `the two runs took different courses at ${cause.departure}` }
  })
}
