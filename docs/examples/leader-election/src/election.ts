import { setTimeout as sleep } from 'node:timers/promises'

const TTL_MS = 10_000
const REFRESH_INTERVAL_MS = 2500
const REQUEST_TIMEOUT_MS = 4000

export interface LeadershipListener {
  onElected(): void
  onDeposed(): void
}

/**
 * Campaigns forever for a key with a TTL. The leader steps down by its own clock, counting the TTL
 * from before it sent the request, so it stops leading before etcd can expire the key.
 */
export function campaign(url: string, id: string, listener: LeadershipListener): Promise<never> {
  return runElection(url, id, listener, TTL_MS)
}

/** Buggy: leads until etcd reports that the key is lost, even if etcd is unreachable. */
export function campaignWithoutDeadline(
  url: string,
  id: string,
  listener: LeadershipListener,
): Promise<never> {
  return runElection(url, id, listener, Number.POSITIVE_INFINITY)
}

async function runElection(
  url: string,
  id: string,
  listener: LeadershipListener,
  leadForMs: number,
): Promise<never> {
  const putIf = (condition: string, timeoutMs: number) =>
    put(`${url}/v2/keys/leader?${condition}`, id, Math.min(timeoutMs, REQUEST_TIMEOUT_MS))
  for (;;) {
    let deadline = performance.now() + leadForMs
    if ((await putIf('prevExist=false', TTL_MS)) === 201 && performance.now() < deadline) {
      listener.onElected()
      while (performance.now() < deadline) {
        await sleep(Math.min(REFRESH_INTERVAL_MS, deadline - performance.now()))
        const sentAt = performance.now()
        const status = await putIf(`prevValue=${id}`, deadline - sentAt)
        if (status === 200) deadline = sentAt + leadForMs
        if (status === 404 || status === 412) break
      }
      listener.onDeposed()
    }
    await sleep(800 + Math.random() * 800)
  }
}

/** Returns the HTTP status, or 0 if there was no response. */
async function put(url: string, value: string, timeoutMs: number): Promise<number> {
  const body = new URLSearchParams({ value, ttl: `${TTL_MS / 1000}` })
  const signal = AbortSignal.timeout(Math.max(1, timeoutMs))
  try {
    return (await fetch(url, { method: 'PUT', body, signal })).status
  } catch {
    return 0
  }
}
