import { type Micros, seconds } from '../../base/time.ts'
import type { UserDataSource } from '../cloudinit/user-data-source.ts'
import { METADATA_FILES, metadataFile } from '../systemd/afterburn.ts'
import type { AgentStep, Supervisor } from '../systemd/state.ts'

/** The agent that writes a platform's metadata into a file. Owned by init. */
export interface MetadataRun {
  readonly kind: 'metadata'
  readonly unit: string
  /** Of the unit's command: Afterburn's own, or that of the site. */
  readonly program: string
  /** From 1. */
  attempt: number
}

const RETRIES = 10
/** Pauses before the second attempt and those after it; the last one stays. */
const PAUSES = [seconds(1), seconds(2), seconds(4), seconds(5)] as const

/**
 * One attempt of the metadata agent; when it gets an answer, the file is written.
 *
 * Source: Afterburn 5.4, src/retry.
 */
export function continueMetadata(
  run: MetadataRun,
  source: UserDataSource | undefined,
  { system, files }: Supervisor,
): AgentStep {
  const { program, attempt } = run
  const url = source?.metaDataFetch?.url
  if (url !== undefined) system.logAs(program, `Fetching ${url}: Attempt #${attempt}`)
  const answer = source === undefined ? 'told' : answerOf(source, system.monotonic())
  if (answer === 'failed') {
    run.attempt += 1
    if (attempt <= RETRIES) return { kind: 'pause', inUs: PAUSES[attempt - 1] ?? PAUSES[3] }
    system.logAs(program, `maximum number of retries (${RETRIES}) reached`)
    return { kind: 'ended', code: 1 }
  }
  const isTold = answer === 'told' && source !== undefined
  const content = metadataFile(program, source?.type ?? '', {
    privateIpv4: isTold ? source.privateIpv4 : null,
    publicIpv4: isTold ? source.publicIpv4 : null,
    hostname: system.machine,
  })
  if (content === undefined) {
    system.logAs(program, 'unknown provider')
    return { kind: 'ended', code: 1 }
  }
  for (const path of METADATA_FILES) files.set(path, content)
  return { kind: 'ended', code: 0 }
}

/** A service that has no such document says so: then there are no addresses. */
function answerOf(source: UserDataSource, now: Micros): 'told' | 'nothing' | 'failed' {
  const fetch = source.metaDataFetch
  if (source.availableFromUs > now) return 'failed'
  if (fetch === null || fetch.answer === 200 || fetch.recoversAtUs <= now) return 'told'
  return fetch.answer === 404 ? 'nothing' : 'failed'
}
