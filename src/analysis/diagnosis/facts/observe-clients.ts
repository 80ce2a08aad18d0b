import { seconds } from '../../../base/time.ts'
import { isOneOf } from '../one-of.ts'
import type { FactsBuilder, Handler, MachineFact } from './builder.ts'
import type { ClientRequest } from './facts.ts'

/** What clients ask and get, as far as it tells of trouble. What trials of cures ask does not. */
export const observeClient: {
  readonly 'client.requested': Handler<'client.requested'>
  readonly 'client.responded': Handler<'client.responded'>
  readonly 'client.failed': Handler<'client.failed'>
  readonly 'store.expired': Handler<'store.expired'>
} = {
  'client.requested': (builder, { id, method, url, body: sent }, { at, seq, machine: via }) => {
    if (id.startsWith('cure:')) return
    const open = { status: null, failure: null, body: '' }
    builder.pending.set(id, { at, seq, id, via, method, url, sent, ...open })
  },
  'client.responded': (builder, { id, status, body }, { at, seq }) => {
    const asked = builder.pending.get(id)
    if (asked === undefined) return
    builder.pending.delete(id)
    Object.assign(asked, { status, body: body.slice(0, 40) })
    if (status >= 500) builder.failures.push({ at, seq, id, url: asked.url })
    if (status < 300) noteWrite(builder, asked, at)
    const isChange = asked.method !== 'GET' && /\/v2\/members/.test(asked.url)
    const isRefused = body.startsWith('404 page not found') || (isChange && status >= 500)
    const key = keyIn(asked.url)
    const isElsewhere = asked.method === 'GET' && status === 404 && builder.written.has(`v3 ${key}`)
    if (isRefused || isElsewhere) refuse(builder, asked)
    else if (status < 500) settle(builder, asked)
  },
  'client.failed': (builder, { id, failure }, { at, seq }) => {
    const asked = builder.pending.get(id)
    if (asked === undefined) return
    builder.pending.delete(id)
    builder.failures.push({ at, seq, id, url: asked.url })
    if (isOneOf(failure, 'refused', 'dial-timeout', 'no-route'))
      refuse(builder, Object.assign(asked, { failure }))
  },
  'store.expired': expire,
}

/** Same client, same server, same part of its API. */
const lineOf = ({ via, url }: ClientRequest): string =>
  `${via} ${/^[a-z]+:\/\/[^/]*(?:\/[^/?]*){0,2}/.exec(url)?.[0] ?? url}`

/** Notes a refusal; of several alike the first. */
export function refuse(builder: FactsBuilder, asked: ClientRequest): void {
  if (builder.refusals.some((one) => lineOf(one) === lineOf(asked))) return
  builder.refusals = [...builder.refusals, asked]
}

/** Forgets what was refused before it went well. */
export function settle(builder: FactsBuilder, asked: ClientRequest): void {
  if (builder.refusals.length === 0) return
  builder.refusals = builder.refusals.filter((one) => lineOf(one) !== lineOf(asked))
}

const keyIn = (url: string): string => /\/v2\/keys(\/[^?]*)/.exec(url)?.[1] ?? ''

/** Longer than any write of a calm cluster. */
const SLOW_US = seconds(0.5)

function noteWrite(builder: FactsBuilder, asked: ClientRequest, answeredAt: number): void {
  const { method, url, sent, at, seq, via } = asked
  const key = keyIn(url)
  if (method === 'GET' || key === '') return
  builder.written.set(`v2 ${key}`, /(?:^|&)value=([^&]*)/.exec(sent)?.[1] ?? '')
  builder.wroteAt = answeredAt
  const tookUs = answeredAt - at
  builder.slowWrite = tookUs < SLOW_US ? null : { at, seq, via, tookUs }
  const ttl = /(?:^|[&?])ttl=(\d+)/.exec(`${sent}&${url}`)?.[1]
  if (ttl === undefined) builder.lifetimes.delete(key)
  else builder.lifetimes.set(key, { at, ttlSeconds: Number(ttl) })
}

/** An expiry is as punctual as the leader's clock, which looks twice a second. */
const TOLERANCE_US = seconds(1.5)

function expire(
  builder: FactsBuilder,
  { key }: { readonly key: string },
  { at, seq }: MachineFact,
): void {
  const written = builder.lifetimes.get(key)
  if (written === undefined) return
  builder.lifetimes.delete(key)
  const { ttlSeconds } = written
  const livedUs = at - written.at
  if (seconds(ttlSeconds) - livedUs < TOLERANCE_US) return
  builder.shortLived.push({ at, seq, key, ttlSeconds, livedUs })
}
