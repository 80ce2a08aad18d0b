import type { Micros } from '../../base/time.ts'
import { unreachable } from '../../base/unreachable.ts'
import { formatAvailabilityCheck, formatFetchStart, userDataReport } from './apply-user-data.ts'
import { decideFetch } from './fetch-decision.ts'
import { AVAILABILITY_TIMEOUT_US, delayAfterCheck, MAX_ATTEMPTS } from './retry.ts'
import type { UserDataSource } from './user-data-source.ts'

/**
 * The state of the fetch phase of a coreos-cloudinit run. Immutable: `stepFetch` returns the next
 * state.
 */
export type FetchStage =
  | { readonly kind: 'checking'; readonly checks: number; readonly waitedUs: Micros }
  | FetchingStage
  | FetchedStage
  | { readonly kind: 'ended'; readonly code: number }

/** The user-data is fetched first, then the meta-data. */
interface FetchingStage extends Omit<FetchedStage, 'kind' | 'hasAddresses'> {
  readonly kind: 'fetching'
  readonly document: 'user-data' | 'meta-data'
  readonly attempt: number
}

/** Fetching is complete and the user-data can be applied. */
export interface FetchedStage {
  readonly kind: 'fetched'
  readonly source: UserDataSource
  /** Null if there is no user-data or the fetch failed. */
  readonly userData: string | null
  /** False if the metadata service has no meta-data. */
  readonly hasAddresses: boolean
  /** The exit code so far: 1 if the user-data fetch failed. */
  readonly code: number
}

export interface FetchStep {
  /** Log lines without timestamps. */
  readonly log: readonly string[]
  readonly stage: FetchStage
  /** Delay until the next step; 0 to continue immediately. */
  readonly inUs: Micros
  /** Set if no datasource was available or a fetch failed. */
  readonly error?: string
}

export const INITIAL_FETCH_STAGE: FetchStage = { kind: 'checking', checks: 0, waitedUs: 0 }

/**
 * Advances the fetch phase by one step.
 *
 * The phase has at most 18 availability checks and 15 attempts for each of the two documents. That
 * takes at most 6 min 43 s, so the unit's 10-minute timeout never fires.
 *
 * @param sources - At least one datasource. The first available one is used.
 * @param nowUs - The machine's monotonic time.
 *
 * Departure: an availability check takes no time, even if the server does not respond.
 * See `datasource-check` in docs/fidelity.md.
 * Source: coreos-cloudinit 1.14, coreos-cloudinit.go, main and selectDatasource.
 */
export function stepFetch(
  sources: readonly UserDataSource[],
  stage: Exclude<FetchStage, { kind: 'fetched' | 'ended' }>,
  nowUs: Micros,
): FetchStep {
  return stage.kind === 'fetching'
    ? fetchDocument(stage, nowUs)
    : checkAvailability(sources, stage, nowUs)
}

/** Returns the time or the attempts left before the fetch gives up. See `Program.fastForwardLimits`. */
export function listFetchLimits(stage: FetchStage): number[] {
  if (stage.kind === 'checking') return [AVAILABILITY_TIMEOUT_US - stage.waitedUs - 1]
  return stage.kind === 'fetching' ? [MAX_ATTEMPTS - stage.attempt] : []
}

function checkAvailability(
  sources: readonly UserDataSource[],
  { checks, waitedUs }: FetchStage & { kind: 'checking' },
  nowUs: Micros,
): FetchStep {
  const candidates = sources.filter((source) => checks === 0 || source.availabilityChanges)
  if (candidates.length === 0 || waitedUs >= AVAILABILITY_TIMEOUT_US) return failNoDatasource()
  const log = candidates.map(({ type }) => formatAvailabilityCheck(type))
  const source = candidates.find(({ availableFromUs }) => nowUs >= availableFromUs)
  if (source !== undefined) {
    const first = { document: 'user-data', attempt: 1, userData: null, code: 0 } as const
    return { log, stage: { kind: 'fetching', source, ...first }, inUs: 0 }
  }
  if (!candidates.some(({ availabilityChanges }) => availabilityChanges))
    return failNoDatasource(log)
  const inUs = delayAfterCheck(checks + 1, waitedUs)
  return { log, stage: { kind: 'checking', checks: checks + 1, waitedUs: waitedUs + inUs }, inUs }
}

function failNoDatasource(log: readonly string[] = []): FetchStep {
  const error = 'No datasources available in time'
  return { log: [...log, error], stage: { kind: 'ended', code: 1 }, inUs: 0, error }
}

function fetchDocument(stage: FetchingStage, nowUs: Micros): FetchStep {
  const { source, document, attempt } = stage
  const fetch = document === 'user-data' ? source.userDataFetch : source.metaDataFetch
  const decision = fetch === null ? LOCAL_READ : decideFetch(fetch, attempt, nowUs)
  const log = [...(attempt === 1 ? [formatFetchStart(document, source.type)] : []), ...decision.log]
  switch (decision.kind) {
    case 'retry':
      return { log, stage: { ...stage, attempt: attempt + 1 }, inUs: decision.inUs }
    case 'failed': {
      const error = `Failed fetching ${document} from datasource: ${decision.reason}`
      if (document === 'meta-data') {
        return { log: [...log, error], stage: { kind: 'ended', code: 1 }, inUs: 0, error }
      }
      const next = { ...stage, document: 'meta-data', attempt: 1, code: 1 } as const
      return { log: [...log, `${error}. Continuing...`], stage: next, inUs: 0, error }
    }
    case 'fetched':
    case 'missing':
      return { ...afterFetch(stage, decision.kind === 'fetched', log), inUs: 0 }
    default:
      return unreachable(decision)
  }
}

/** Reading from a file or a config drive always succeeds. */
const LOCAL_READ = { kind: 'fetched', log: [] } as const

function afterFetch(
  stage: FetchingStage,
  exists: boolean,
  log: readonly string[],
): Pick<FetchStep, 'log' | 'stage'> {
  const { source, userData, code } = stage
  if (stage.document === 'meta-data') {
    return { log, stage: { kind: 'fetched', source, userData, hasAddresses: exists, code } }
  }
  const next = { ...stage, document: 'meta-data', attempt: 1 } as const
  if (!exists) return { log, stage: next }
  const report = userDataReport(source.userData, 'none')
  return { log: [...log, ...report], stage: { ...next, userData: source.userData } }
}
