// Recognizes the rows of scripts/docs/departures.yaml that scenarios can reach.

import { getLifetime } from '../../analysis/requests/outcome.ts'
import { hostOf } from '../../base/address.ts'
import { type SimTime, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { differs, type Row } from './compare.ts'
import { listOneWaySenders } from './network-rules.ts'
import { listSilences, MEMBER_CHANGE, type Plan, RESOLUTION_US, SHUTDOWN } from './plan.ts'

interface Departure {
  /** Default: all. */
  readonly releases?: readonly EtcdVersion[]
  /** True if etcd gives the simulated outcome in some runs, so that either one is accepted. */
  readonly isRace?: true
  /** True if any later outcome can differ as a result. */
  readonly divertsRun?: true
  /** Returns when the runs diverged. Default: when the row's start, stop or request began. */
  readonly divergesAt?: (row: Row, plan: Plan) => SimTime | undefined
  /** Returns true if a row that differs shows the departure itself. */
  readonly isShownBy: (row: Row, plan: Plan) => boolean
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

/** Returns true if a row has the given duration, and the real one is longer by less than `maxS`. */
function isDelayed({ label, simulated, real }: Row, duration: string, maxS: number): boolean {
  const delay = Number.parseFloat(real) - Number.parseFloat(simulated)
  return label.startsWith(duration) && delay > 0 && delay < maxS
}

/** Returns true if a real start took one request timeout of 7 s longer, and perhaps an election. */
const hasRetriedPublish = (row: Row): boolean =>
  isDelayed(row, 'time until ready', 9) && /publish.*request timed out/.test(row.realLog ?? '')

/** Returns true if a real member became ready, and the simulated one did so later or never. */
const isReadyEarlier = ({ label, simulated, real }: Row): boolean =>
  label.startsWith('time until ready') &&
  Number.parseFloat(real) < Number.parseFloat(simulated.replace('more than ', ''))

const listProcesses = ({ subjects }: Plan) => subjects.filter((one) => one.kind === 'process')

/** Returns the host of a row's process, or the hosts of its client and of the client's endpoints. */
function listHosts({ subject }: Row, { names }: Plan): readonly number[] {
  if (subject === undefined) return []
  if (subject.kind === 'process') return [subject.host]
  const { action } = subject
  const urls = action.kind === 'etcdctl' ? action.endpoints : [action.url]
  return [subject.host, ...urls.flatMap((url) => names.get(hostOf(url)) ?? [])]
}

/**
 * Returns when a host of the row was first unable to send over a link for more than a second. On
 * real TCP, that host then stops receiving over the link too.
 */
function findOneWayCut(row: Row, plan: Plan): SimTime | undefined {
  const hosts = listHosts(row, plan)
  const changes = plan.operations.filter((one) => one.kind === 'network')
  const isCut = ({ rules }: (typeof changes)[number]) =>
    listOneWaySenders(rules).some((host) => hosts.includes(host))
  return changes.find((change, index) => {
    const healedAt = changes.slice(index).find((later) => !isCut(later))?.at ?? row.at
    return Math.min(row.at, healedAt) - change.at > seconds(1)
  })?.at
}

/** Matches the label of a request that can append an entry to the log. */
const WRITE = /\b(put|del|delete|txn|lease|member (add|remove))\b|\b(PUT|POST|DELETE) /

/**
 * Returns true if a row shows the members or the start of a member that has no quorum in the
 * simulator, and that was killed when a membership change was the last write. The commit index in
 * its WAL then may not cover that change.
 */
function followsUnsavedCommit(row: Row, plan: Plan): boolean {
  const listsMembers =
    /member list|\/members/.test(row.label) && !/timed out/.test(row.simulated + row.real)
  if (!listsMembers && !isReadyEarlier(row)) return false
  const since = row.subject?.startedAt ?? row.at
  const [killed, restarted] = listProcesses(plan)
    .filter(({ host, startedAt }) => listHosts(row, plan).includes(host) && startedAt <= since)
    .sort((a, b) => a.startedAt - b.startedAt)
    .slice(-2)
  if (killed?.exit !== 'SIGKILL' || restarted === undefined) return false
  const lastWrite = plan.subjects.findLast(
    ({ label, endedAt = Infinity }) => WRITE.test(label) && endedAt <= (killed.endedAt ?? 0),
  )
  return since < (restarted.readyAt ?? Infinity) && MEMBER_CHANGE.test(lastWrite?.label ?? '')
}

export const DEPARTURES: Readonly<Record<string, Departure>> = {
  'stop-with-pending-call': {
    releases: ['3.4', '3.5'],
    isRace: true,
    isShownBy: ({ simulated, real, at }, plan) =>
      simulated.includes('code = Unavailable') &&
      real.includes('timed out') &&
      listProcesses(plan).some(({ endedAt = -Infinity }) => Math.abs(endedAt - at) < seconds(2)),
  },
  'stop-with-open-stream': {
    releases: ['3.5', '3.6', '3.7'],
    divertsRun: true,
    isShownBy: (row, { subjects }) =>
      isDelayed(row, 'duration of etcd', 9) &&
      subjects.some(
        (one) =>
          one.kind === 'request' &&
          getLifetime(one.action) !== 'finite' &&
          one.startedAt < row.at &&
          row.at <= (one.endedAt ?? row.at),
      ),
  },
  'peer-inactivity-phase': {
    isRace: true,
    divertsRun: true,
    isShownBy: ({ label, simulated, real, subject, at }, plan) => {
      // A peer is inactive 5 s after its last link heartbeat, and these are 5/3 s apart. That
      // happens between 3.3 and 5 s after the peer fell silent.
      const sentAt = subject?.startedAt ?? at
      return (
        MEMBER_CHANGE.test(label) &&
        [/unhealthy cluster/, /(added to|removed from) cluster|^HTTP 20/].every(
          (outcome) => outcome.test(simulated) || outcome.test(real),
        ) &&
        listSilences(plan, sentAt).some(
          (since) => sentAt - since >= seconds(3.3) && sentAt - since <= seconds(5),
        )
      )
    },
  },
  'version-request-phase': {
    releases: ['3.4', '3.5'],
    isRace: true,
    isShownBy: ({ simulated, real, subject, realLog = '' }, plan) => {
      if (subject?.kind !== 'process' || subject.ledUntil === undefined) return false
      const { ledUntil, stoppingAt } = subject
      return (
        /^(ended by SIG(TERM|INT)|exit code 0),still running$/.test(
          [simulated, real].sort().join(),
        ) &&
        stoppingAt !== undefined &&
        SHUTDOWN.test(realLog) &&
        listSilences(plan, ledUntil).some((since) => ledUntil - since < seconds(4))
      )
    },
  },
  'removal-with-silent-peer': {
    releases: ['3.6', '3.7'],
    isRace: true,
    isShownBy: (row, plan) =>
      isDelayed(row, 'duration of etcd', 6) &&
      /permanently removed|removed member/.test(row.realLog ?? '') &&
      listSilences(plan, row.at).length > 0,
  },
  'stop-with-silent-peer': {
    isRace: true,
    divertsRun: true,
    isShownBy: (row, plan) => {
      const { subject, simulated, real, realLog = '' } = row
      if (subject?.kind !== 'process' || subject.ledUntil === undefined) return false
      // At most two request timeouts of 7 s, which the side that took longer has logged.
      const hasWaited = (sides: Row, log: string) =>
        isDelayed(sides, 'duration of etcd', 15) &&
        /transfer took too long|get (the )?version/.test(log.split(SHUTDOWN).slice(1).join())
      return (
        listSilences(plan, subject.ledUntil).length > 0 &&
        (hasWaited(row, realLog) ||
          hasWaited({ ...row, simulated: real, real: simulated }, subject.log))
      )
    },
  },
  'rejoin-without-quorum': {
    releases: ['3.6', '3.7'],
    divertsRun: true,
    isShownBy: (row, plan) =>
      isReadyEarlier(row) &&
      plan.operations.some((one) => one.kind === 'wipe' && one.host === row.subject?.host) &&
      listSilences(plan, row.subject?.startedAt ?? 0).length > 0,
  },
  'publish-before-panic': {
    releases: ['3.6'],
    isRace: true,
    divertsRun: true,
    isShownBy: ({ label, real }, plan) =>
      label.startsWith('time until ready') &&
      real.startsWith('more than') &&
      listProcesses(plan).some(({ version, exit }) => version === '3.4' && exit === 2),
  },
  'simultaneous-joins': {
    isRace: true,
    divertsRun: true,
    isShownBy: (row, plan) => {
      const joiners = listProcesses(plan).filter(
        ({ startedAt, options: { args, env } }) =>
          Math.abs(startedAt - (row.subject?.startedAt ?? 0)) < RESOLUTION_US &&
          /cluster.state[=,]existing/i.test([...args, ...env].join()),
      )
      return isReadyEarlier(row) && joiners.length > 1
    },
  },
  'lost-publish': {
    isRace: true,
    divertsRun: true,
    isShownBy: (row) => hasRetriedPublish(row) && /appl\w+ snapshot/.test(row.realLog ?? ''),
  },
  'exit-code-before-ready': {
    releases: ['3.5', '3.6', '3.7'],
    isRace: true,
    isShownBy: ({ simulated, real, subject }) =>
      subject?.kind === 'process' &&
      subject.readyAt === undefined &&
      simulated === 'exit code 0' &&
      /^exit code 1: .*server is stopping/.test(real),
  },
  'members-at-restart': {
    releases: ['3.6', '3.7'],
    divertsRun: true,
    isShownBy: followsUnsavedCommit,
  },
  'commit-index-at-restart': {
    releases: ['3.4', '3.5'],
    isRace: true,
    divertsRun: true,
    isShownBy: followsUnsavedCommit,
  },
  'force-new-cluster-after-crash': {
    releases: ['3.4'],
    isShownBy: (row, { scenario }) => forcesNewCluster(scenario) && lacksKeys(row),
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
  'one-way-partition': {
    divertsRun: true,
    divergesAt: findOneWayCut,
    isShownBy: (row, plan) => findOneWayCut(row, plan) !== undefined,
  },
}

/** Returns when the departure that a row shows made the two runs take different courses. */
function findDivergence(row: Row, plan: Plan): SimTime {
  const { label, subject, at, departure = '' } = row
  const divergedAt = DEPARTURES[departure]?.divergesAt?.(row, plan)
  if (divergedAt !== undefined) return divergedAt
  if (subject?.kind !== 'process' || !label.startsWith('duration')) return subject?.startedAt ?? at
  return subject.stoppingAt ?? at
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
    if (!isUnlisted(row)) return row
    if (hasRetriedPublish(row))
      return { ...row, caveat: 'the real member had to publish itself twice, as after an election' }
    const cause = causes.find((one) => findDivergence(one, plan) <= row.at)
    if (cause === undefined) return row
    return { ...row, caveat: `the two runs took different courses at ${cause.departure}` }
  })
}
