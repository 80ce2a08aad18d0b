import { setTimeout as sleep } from 'node:timers/promises'

const LOCK_TTL_SECONDS = 5

/** Sells one item under a lock. The write succeeds only if the stock is unchanged since the read. */
export const sell = (url: string, clientId: string): Promise<boolean> =>
  withLock(url, clientId, async () => {
    const { count, index } = await readStock(url)
    await sleep(1500) // Stands for slow work done under the lock.
    return put(`${url}/v2/keys/stock?prevIndex=${index}`, { value: `${count - 1}` })
  })

/** Buggy: assumes that the lock is still held when the stock is written. */
export const sellUnchecked = (url: string, clientId: string): Promise<boolean> =>
  withLock(url, clientId, async () => {
    const { count } = await readStock(url)
    await sleep(1500)
    return put(`${url}/v2/keys/stock`, { value: `${count - 1}` })
  })

/** Returns true only if the work is known to have succeeded. */
async function withLock(
  url: string,
  clientId: string,
  work: () => Promise<boolean>,
): Promise<boolean> {
  const value = `${clientId} ${crypto.randomUUID()}`
  const lock = `${url}/v2/keys/lock`
  while (!(await tryPut(`${lock}?prevExist=false`, { value, ttl: `${LOCK_TTL_SECONDS}` }))) {
    await sleep(400)
  }
  try {
    return await work()
  } catch {
    return false
  } finally {
    const ownLock = `${lock}?prevValue=${encodeURIComponent(value)}`
    await fetch(ownLock, { method: 'DELETE', signal: AbortSignal.timeout(3000) }).catch(
      () => undefined,
    )
  }
}

async function readStock(url: string): Promise<{ count: number; index: number }> {
  const signal = AbortSignal.timeout(3000)
  const response = await fetch(`${url}/v2/keys/stock?quorum=true`, { signal })
  if (!response.ok) throw new Error(`Cannot read the stock: ${response.status}`)
  const { node } = (await response.json()) as { node: { value: string; modifiedIndex: number } }
  return { count: Number(node.value), index: node.modifiedIndex }
}

async function put(url: string, form: Record<string, string>): Promise<boolean> {
  const signal = AbortSignal.timeout(3000)
  return (await fetch(url, { method: 'PUT', body: new URLSearchParams(form), signal })).ok
}

const tryPut = (url: string, form: Record<string, string>): Promise<boolean> =>
  put(url, form).catch(() => false)
