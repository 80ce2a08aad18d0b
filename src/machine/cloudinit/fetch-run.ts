import type { Micros } from '../../base/time.ts'
import { unreachable } from '../../base/unreachable.ts'
import { checkingAvailability, fetchingFrom, userDataReport } from './apply-user-data.ts'
import { decideFetch } from './fetch-decision.ts'
import { AVAILABILITY_LIMIT, delayAfterCheck } from './retry.ts'
import type { UserDataSource } from './user-data-source.ts'

/** How far a run of coreos-cloudinit has come with fetching. Immutable: a step gives the next one. */
export type FetchStage =
  | { readonly kind: 'checking'; readonly checks: number; readonly waitedUs: Micros }
  | Fetching
  | Fetched
  | { readonly kind: 'ended'; readonly code: number }

/** The user-data are fetched first, then the meta-data. */
interface Fetching extends Omit<Fetched, 'kind' | 'hasAddresses'> {
  readonly kind: 'fetching'
  readonly document: 'user-data' | 'meta-data'
  readonly attempt: number
}

/** Everything is there and can be applied. */
export interface Fetched {
  readonly kind: 'fetched'
  readonly source: UserDataSource
  /** Null when there are none, or none could be had. */
  readonly userData: string | null
  /** False when the metadata service knows of none. */
  readonly hasAddresses: boolean
  /** Of the run so far: 1 when the user-data could not be had. */
  readonly code: number
}

/** What a run does next. */
export interface FetchStep {
  /** Without the log time. */
  readonly log: readonly string[]
  readonly stage: FetchStage
  /** When to go on; 0 for at once. */
  readonly inUs: Micros
  /** What the run wanted and could not have; absent when all is well. */
  readonly trouble?: string
}

/** The first stage of a run whose unit starts. */
export const CHECKING: FetchStage = { kind: 'checking', checks: 0, waitedUs: 0 }

/**
 * One step of a run that neither has everything nor has ended.
 *
 * At most 18 looks for a datasource and twice 15 attempts to fetch something, in at most 6 min 43 s:
 * the unit's own limit of ten minutes is never reached.
 *
 * Departure: looking for a datasource takes no time, even where nothing answers.
 *
 * @param sources What the run may ask, at least one; the first that is available is taken.
 * @param nowUs On the machine's monotonic clock.
 *
 * Source: coreos-cloudinit 1.14, coreos-cloudinit.go, main and selectDatasource.
 */
export function stepFetch(
  sources: readonly UserDataSource[],
  stage: Exclude<FetchStage, { kind: 'fetched' | 'ended' }>,
  nowUs: Micros,
): FetchStep {
  return stage.kind === 'fetching' ? fetchDocument(stage, nowUs) : check(sources, stage, nowUs)
}

function check(
  sources: readonly UserDataSource[],
  { checks, waitedUs }: FetchStage & { kind: 'checking' },
  nowUs: Micros,
): FetchStep {
  const asked = sources.filter((source) => checks === 0 || source.availabilityChanges)
  if (asked.length === 0 || waitedUs >= AVAILABILITY_LIMIT) return noneInTime()
  const log = asked.map(({ type }) => checkingAvailability(type))
  const source = asked.find(({ availableFromUs }) => nowUs >= availableFromUs)
  if (source !== undefined) {
    const first = { document: 'user-data', attempt: 1, userData: null, code: 0 } as const
    return { log, stage: { kind: 'fetching', source, ...first }, inUs: 0 }
  }
  if (!asked.some(({ availabilityChanges }) => availabilityChanges)) return noneInTime(log)
  const inUs = delayAfterCheck(checks + 1, waitedUs)
  return { log, stage: { kind: 'checking', checks: checks + 1, waitedUs: waitedUs + inUs }, inUs }
}

function noneInTime(log: readonly string[] = []): FetchStep {
  const trouble = 'No datasources available in time'
  return { log: [...log, trouble], stage: { kind: 'ended', code: 1 }, inUs: 0, trouble }
}

function fetchDocument(stage: Fetching, nowUs: Micros): FetchStep {
  const { source, document, attempt } = stage
  const fetch = document === 'user-data' ? source.userDataFetch : source.metaDataFetch
  const decision = fetch === null ? GOT : decideFetch(fetch, attempt, nowUs)
  const log = [...(attempt === 1 ? [fetchingFrom(document, source.type)] : []), ...decision.log]
  switch (decision.kind) {
    case 'again':
      return { log, stage: { ...stage, attempt: attempt + 1 }, inUs: decision.inUs }
    case 'failed': {
      const trouble = `Failed fetching ${document} from datasource: ${decision.why}`
      if (document === 'meta-data') {
        return { log: [...log, trouble], stage: { kind: 'ended', code: 1 }, inUs: 0, trouble }
      }
      const next = { ...stage, document: 'meta-data', attempt: 1, code: 1 } as const
      return { log: [...log, `${trouble}. Continuing...`], stage: next, inUs: 0, trouble }
    }
    case 'got':
    case 'missing':
      return { ...afterFetch(stage, decision.kind === 'got', log), inUs: 0 }
    default:
      return unreachable(decision)
  }
}

/** What is read from a file or a drive is there. */
const GOT = { kind: 'got', log: [] } as const

function afterFetch(
  stage: Fetching,
  isThere: boolean,
  log: readonly string[],
): Pick<FetchStep, 'log' | 'stage'> {
  const { source, userData, code } = stage
  if (stage.document === 'meta-data') {
    return { log, stage: { kind: 'fetched', source, userData, hasAddresses: isThere, code } }
  }
  const next = { ...stage, document: 'meta-data', attempt: 1 } as const
  if (!isThere) return { log, stage: next }
  const report = userDataReport(source.userData, 'none')
  return { log: [...log, ...report], stage: { ...next, userData: source.userData } }
}
