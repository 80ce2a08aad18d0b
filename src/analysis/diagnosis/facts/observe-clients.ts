import { seconds } from '../../../base/time.ts'
import type { Handler, Seen, Told } from './builder.ts'
import type { Asked } from './facts.ts'

/** What clients ask and get, as far as it tells of trouble. What trials of cures ask does not. */
export const observeClient: {
  readonly 'client.called': Handler<'client.called'>
  readonly 'client.answered': Handler<'client.answered'>
  readonly 'client.failed': Handler<'client.failed'>
  readonly 'store.expired': Handler<'store.expired'>
} = {
  'client.called': (seen, { id, method, url, body: sent }, { at, seq, machine: via }) => {
    if (id.startsWith('cure:')) return
    const open = { status: null, failure: null, body: '' }
    seen.pending.set(id, { at, seq, id, via, method, url, sent, ...open })
  },
  'client.answered': (seen, { id, status, body }, { at, seq }) => {
    const asked = seen.pending.get(id)
    if (asked === undefined) return
    seen.pending.delete(id)
    Object.assign(asked, { status, body: body.slice(0, 40) })
    if (status >= 500) seen.failures.push({ at, seq, id, url: asked.url })
    if (status < 300) noteWrite(seen, asked, at)
    const isChange = asked.method !== 'GET' && /\/v2\/members/.test(asked.url)
    const isRefused = body.startsWith('404 page not found') || (isChange && status >= 500)
    const key = keyIn(asked.url)
    const isElsewhere = asked.method === 'GET' && status === 404 && seen.written.has(`v3 ${key}`)
    if (isRefused || isElsewhere) refuse(seen, asked)
    else if (status < 500) settle(seen, asked)
  },
  'client.failed': (seen, { id, failure }, { at, seq }) => {
    const asked = seen.pending.get(id)
    if (asked === undefined) return
    seen.pending.delete(id)
    seen.failures.push({ at, seq, id, url: asked.url })
    if (/^(?:refused|dial-timeout|no-route)$/.test(failure))
      refuse(seen, Object.assign(asked, { failure }))
  },
  'store.expired': expire,
}

/** Same client, same server, same part of its API. */
const lineOf = ({ via, url }: Asked): string =>
  `${via} ${/^[a-z]+:\/\/[^/]*(?:\/[^/?]*){0,2}/.exec(url)?.[0] ?? url}`

/** Notes a refusal; of several alike the first. */
export function refuse(seen: Seen, asked: Asked): void {
  if (seen.refusals.some((one) => lineOf(one) === lineOf(asked))) return
  seen.refusals = [...seen.refusals, asked]
}

/** Forgets what was refused before it went well. */
export function settle(seen: Seen, asked: Asked): void {
  if (seen.refusals.length === 0) return
  seen.refusals = seen.refusals.filter((one) => lineOf(one) !== lineOf(asked))
}

const keyIn = (url: string): string => /\/v2\/keys(\/[^?]*)/.exec(url)?.[1] ?? ''

/** Longer than any write of a calm cluster. */
const SLOW_US = seconds(0.5)

function noteWrite(seen: Seen, asked: Asked, answeredAt: number): void {
  const { method, url, sent, at, seq, via } = asked
  const key = keyIn(url)
  if (method === 'GET' || key === '') return
  seen.written.set(`v2 ${key}`, /(?:^|&)value=([^&]*)/.exec(sent)?.[1] ?? '')
  seen.wroteAt = answeredAt
  const tookUs = answeredAt - at
  seen.slowWrite = tookUs < SLOW_US ? null : { at, seq, via, tookUs }
  const ttl = /(?:^|[&?])ttl=(\d+)/.exec(`${sent}&${url}`)?.[1]
  if (ttl === undefined) seen.lifetimes.delete(key)
  else seen.lifetimes.set(key, { at, ttlSeconds: Number(ttl) })
}

/** An expiry is as punctual as the leader's clock, which looks twice a second. */
const TOLERANCE_US = seconds(1.5)

function expire(seen: Seen, { key }: { readonly key: string }, { at, seq }: Told): void {
  const written = seen.lifetimes.get(key)
  if (written === undefined) return
  seen.lifetimes.delete(key)
  const { ttlSeconds } = written
  const livedUs = at - written.at
  if (seconds(ttlSeconds) - livedUs < TOLERANCE_US) return
  seen.shortLived.push({ at, seq, key, ttlSeconds, livedUs })
}
