import { setTimeout as sleep } from 'node:timers/promises'

const POLL_TIMEOUT_MS = 15_000
const RETRY_DELAY_MS = 700

/** Reports the value of a key forever: reads it, then watches from the index after the last one seen. */
export async function watchKey(
  url: string,
  key: string,
  onValue: (value: string) => void,
): Promise<never> {
  for (;;) {
    try {
      let { value, etcdIndex: index } = await get(`${url}/v2/keys${key}?quorum=true`)
      for (;;) {
        if (value !== undefined) onValue(value)
        const change = await get(`${url}/v2/keys${key}?wait=true&waitIndex=${index + 1}`)
        value = change.value
        index = change.modifiedIndex
      }
    } catch {
      // Start again with a read, which covers any change that was missed.
      await sleep(RETRY_DELAY_MS)
    }
  }
}

/** Buggy: watches without `waitIndex`, and so misses changes made between two requests. */
export async function watchKeyWithoutIndex(
  url: string,
  key: string,
  onValue: (value: string) => void,
): Promise<never> {
  for (let path = `${key}?quorum=true`; ; path = `${key}?wait=true`) {
    const result = await get(`${url}/v2/keys${path}`).catch(() => sleep(RETRY_DELAY_MS, undefined))
    if (result?.value !== undefined) onValue(result.value)
  }
}

interface GetResult {
  readonly value: string | undefined
  /** The store's index at the time of the response. */
  readonly etcdIndex: number
  readonly modifiedIndex: number
}

async function get(url: string): Promise<GetResult> {
  const response = await fetch(url, { signal: AbortSignal.timeout(POLL_TIMEOUT_MS) })
  if (!response.ok && response.status !== 404) throw new Error(`${response.status} from ${url}`)
  const { node } = (await response.json()) as { node?: { value?: string; modifiedIndex: number } }
  const etcdIndex = Number(response.headers.get('x-etcd-index'))
  return { value: node?.value, etcdIndex, modifiedIndex: node?.modifiedIndex ?? etcdIndex }
}
