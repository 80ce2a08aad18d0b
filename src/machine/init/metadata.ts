import { notUserData, shown } from '../../base/text/shown.ts'
import { type Micros, seconds } from '../../base/time.ts'
import type { UserDataSource } from '../cloudinit/user-data-source.ts'
import { imageOf } from '../image/image.ts'
import { metadataFile } from '../systemd/afterburn.ts'
import type { AgentStep, Supervisor } from '../systemd/state.ts'

/**
 * The state of the metadata agent, which writes the platform's metadata to a file. Owned by init.
 */
export interface MetadataRun {
  readonly kind: 'metadata'
  readonly unit: string
  /** The executable of the unit: Afterburn or a site-specific replacement. */
  readonly program: string
  /** 1-based. */
  attempt: number
}

const MAX_RETRIES = 10
/** The backoff after each failed attempt. The last value repeats. */
const BACKOFFS_US = [seconds(1), seconds(2), seconds(4), seconds(5)] as const

/**
 * Makes one attempt to fetch the metadata, and writes the metadata files on success.
 *
 * Source: Afterburn 5.4, src/retry.
 */
export function stepMetadataAgent(
  run: MetadataRun,
  source: UserDataSource | undefined,
  { system, files }: Supervisor,
): AgentStep {
  const { program, attempt } = run
  const url = source?.metaDataFetch?.url
  if (url !== undefined)
    system.logAs(program, shown`Fetching ${notUserData(url)}: Attempt #${attempt}`)
  const outcome = source === undefined ? 'found' : fetchMetadata(source, system.monotonic())
  if (outcome === 'failed') {
    run.attempt += 1
    if (attempt <= MAX_RETRIES)
      return { kind: 'pause', inUs: BACKOFFS_US[attempt - 1] ?? BACKOFFS_US[3] }
    system.logAs(program, shown`maximum number of retries (${MAX_RETRIES}) reached`)
    return { kind: 'ended', code: 1 }
  }
  const hasMetadata = outcome === 'found' && source !== undefined
  const { metadata } = imageOf(files)
  const content = metadataFile(
    program,
    source?.type ?? '',
    {
      privateIpv4: hasMetadata ? source.privateIpv4 : null,
      publicIpv4: hasMetadata ? source.publicIpv4 : null,
      hostname: system.machine,
    },
    metadata.prefix,
    (suffix) =>
      [...files].some(([path, text]) => !metadata.files.includes(path) && text.includes(suffix)),
  )
  if (content === undefined) {
    system.logAs(program, shown`unknown provider`)
    return { kind: 'ended', code: 1 }
  }
  for (const path of metadata.files) files.set(path, content)
  return { kind: 'ended', code: 0 }
}

/** Returns the attempts left before the agent gives up. See `Program.fastForwardLimits`. */
export const metadataRetriesLeft = ({ attempt }: MetadataRun): number => MAX_RETRIES - attempt

/** A 404 is not an error: it means that there are no addresses. */
function fetchMetadata(source: UserDataSource, now: Micros): 'found' | 'not-found' | 'failed' {
  const fetch = source.metaDataFetch
  if (source.availableFromUs > now) return 'failed'
  if (fetch === null || fetch.status === 200 || fetch.recoversAtUs <= now) return 'found'
  return fetch.status === 404 ? 'not-found' : 'failed'
}
