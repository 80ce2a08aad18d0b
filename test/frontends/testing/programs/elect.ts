import { setTimeout as sleep } from 'node:timers/promises'

const TERM_MS = 10_000
const ANSWERED_WITHIN_MS = 4000

/** Who wants to know whether it leads. */
export interface Office {
  leads(): void
  resigns(): void
}

/** Leads while its key lives, and counts that time from before it asked for the key. */
export const elect = (url: string, me: string, office: Office): Promise<never> =>
  campaign({ url, me, office, endOf: (askedAt) => askedAt + TERM_MS })

/** The mistake: it leads until etcd says otherwise, however long etcd says nothing. */
export const electByHearsay = (url: string, me: string, office: Office): Promise<never> =>
  campaign({ url, me, office, endOf: () => Number.POSITIVE_INFINITY })

interface Campaign {
  readonly url: string
  readonly me: string
  readonly office: Office
  readonly endOf: (askedAt: number) => number
}

async function campaign({ url, me, office, endOf }: Campaign): Promise<never> {
  const hold = (condition: string, withinMs: number) =>
    write(`${url}/v2/keys/office?${condition}`, me, Math.min(withinMs, ANSWERED_WITHIN_MS))
  for (;;) {
    let end = endOf(performance.now())
    if ((await hold('prevExist=false', TERM_MS)) === 201 && performance.now() < end) {
      office.leads()
      while (performance.now() < end) {
        await sleep(Math.min(2500, end - performance.now()))
        const askedAt = performance.now()
        const status = await hold(`prevValue=${me}`, end - askedAt)
        if (status === 200) end = endOf(askedAt)
        if (status === 404 || status === 412) break
      }
      office.resigns()
    }
    await sleep(800 + Math.random() * 800)
  }
}

/** Status of the answer; 0 without one. */
async function write(url: string, value: string, withinMs: number): Promise<number> {
  const body = new URLSearchParams({ value, ttl: `${TERM_MS / 1000}` })
  const signal = AbortSignal.timeout(Math.max(1, withinMs))
  try {
    return (await fetch(url, { method: 'PUT', body, signal })).status
  } catch {
    return 0
  }
}
