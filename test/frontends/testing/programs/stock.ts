import { setTimeout as sleep } from 'node:timers/promises'

const LOCK_SECONDS = 5

/** Takes one from the stock under a lock. It writes only over what it has read. */
export const sell = (url: string, me: string): Promise<boolean> =>
  withLock(url, me, async () => {
    const { left, index } = await readStock(url)
    await sleep(1500) // The customer pays.
    return put(`${url}/v2/keys/stock?prevIndex=${index}`, { value: `${left - 1}` })
  })

/** The mistake: whoever got the lock is sure to have it still. */
export const sellBlindly = (url: string, me: string): Promise<boolean> =>
  withLock(url, me, async () => {
    const { left } = await readStock(url)
    await sleep(1500)
    return put(`${url}/v2/keys/stock`, { value: `${left - 1}` })
  })

/** Whether the work was certainly done. */
async function withLock(url: string, me: string, work: () => Promise<boolean>): Promise<boolean> {
  const value = `${me} ${crypto.randomUUID()}`
  const lock = `${url}/v2/keys/lock`
  while (!(await tryPut(`${lock}?prevExist=false`, { value, ttl: `${LOCK_SECONDS}` }))) {
    await sleep(400)
  }
  try {
    return await work()
  } catch {
    return false
  } finally {
    const own = `${lock}?prevValue=${encodeURIComponent(value)}`
    await fetch(own, { method: 'DELETE', signal: AbortSignal.timeout(3000) }).catch(() => undefined)
  }
}

async function readStock(url: string): Promise<{ left: number; index: number }> {
  const signal = AbortSignal.timeout(3000)
  const answer = await fetch(`${url}/v2/keys/stock?quorum=true`, { signal })
  if (!answer.ok) throw new Error(`The stock cannot be read: ${answer.status}`)
  const { node } = (await answer.json()) as { node: { value: string; modifiedIndex: number } }
  return { left: Number(node.value), index: node.modifiedIndex }
}

async function put(url: string, form: Record<string, string>): Promise<boolean> {
  const signal = AbortSignal.timeout(3000)
  return (await fetch(url, { method: 'PUT', body: new URLSearchParams(form), signal })).ok
}

const tryPut = (url: string, form: Record<string, string>): Promise<boolean> =>
  put(url, form).catch(() => false)
