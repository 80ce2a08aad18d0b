import { rememberLast } from '../../base/memoize.ts'
import type { NodeView, StoreEvent } from './event.ts'
import { quoteJson } from './go-json-quote.ts'
import { type Store, storeStatistics } from './store.ts'

/**
 * JSON of an event, members in upstream's order, zeros and empty listings left out; no newline.
 * Bytes.
 *
 * @param namespace Taken off the front of every key (3.4: `/1`); what is empty then is left out.
 *
 * Source: etcd v0.4.9, store/event.go and store/node_extern.go.
 */
export function renderEvent(event: StoreEvent, namespace = ''): string {
  const node = renderNode(event.node, namespace)
  const before =
    event.prevNode === null ? '' : `,"prevNode":${renderNode(event.prevNode, namespace)}`
  return `{"action":"${event.action}","node":${node}${before}}`
}

/**
 * JSON of the counters of `/v2/stats/store`; no newline.
 *
 * Source: etcd v0.4.9, store/stats.go, toJson.
 */
export function renderStatistics(store: Store): string {
  return JSON.stringify(storeStatistics(store))
}

/** Piece by piece: a directory can be thousands of levels deep, and each holds all that is below. */
function renderNode(top: NodeView, namespace: string): string {
  if (top.nodes === null) return renderLeaf(top, namespace)
  const pieces: string[] = []
  const left: (NodeView | string)[] = [top]
  for (let next = left.pop(); next !== undefined; next = left.pop()) {
    if (typeof next === 'string') pieces.push(next)
    else if (next.nodes === null || next.nodes.length === 0)
      pieces.push(renderLeaf(next, namespace))
    else {
      const indexes = renderIndexes(next)
      pieces.push(`{${renderContent(next, namespace)}"nodes":[`)
      left.push(indexes === '' ? ']}' : `],${indexes}}`)
      for (let place = next.nodes.length - 1; place >= 0; place -= 1) {
        const node = next.nodes[place]
        if (node !== undefined) left.push(node)
        if (place > 0) left.push(',')
      }
    }
  }
  return pieces.join('')
}

function renderLeaf(view: NodeView, namespace: string): string {
  const content = renderContent(view, namespace)
  const indexes = renderIndexes(view)
  return indexes === '' ? `{${content.slice(0, -1)}}` : `{${content}${indexes}}`
}

/** What stands before the nodes; each member ends in a comma. */
function renderContent(view: NodeView, namespace: string): string {
  const key = view.key.slice(namespace.length)
  let members = key === '' ? '' : `"key":${quoteJson(key)},`
  if (view.value !== null) members += `"value":${quoteJson(view.value)},`
  if (view.isDirectory) members += '"dir":true,'
  if (view.expirationUs !== null) {
    members += `"expiration":"${formatRfc3339(view.expirationUs)}",`
  }
  if (view.ttlSeconds !== 0) members += `"ttl":${view.ttlSeconds},`
  return members
}

/** What stands behind the nodes. */
function renderIndexes({ modifiedIndex, createdIndex }: NodeView): string {
  const modified = modifiedIndex === 0 ? '' : `"modifiedIndex":${modifiedIndex}`
  if (createdIndex === 0) return modified
  return `${modified}${modified === '' ? '' : ','}"createdIndex":${createdIndex}`
}

const DAY_SECONDS = 86_400
/** Days of 400 years of the Gregorian calendar, after which it repeats. */
const ERA_DAYS = 146_097
/** Days from 0000-03-01 to 1970-01-01. */
const EPOCH_DAYS = 719_468

/**
 * Writes a moment as Go's RFC 3339 form in UTC: zeros at the end of the fraction left out.
 *
 * @param us Microseconds since 1970; years 1 to 9999, exact to the microsecond from 1684 to 2255.
 */
export function formatRfc3339(us: number): string {
  const seconds = Math.floor(us / 1_000_000)
  const fraction = us - seconds * 1_000_000
  const day = Math.floor(seconds / DAY_SECONDS)
  const second = seconds - day * DAY_SECONDS
  const hours = pad(Math.floor(second / 3600))
  const minutes = pad(Math.floor(second / 60) % 60)
  const tail = fraction === 0 ? '' : `.${String(fraction).padStart(6, '0').replace(/0+$/, '')}`
  return `${formatDay(day)}T${hours}:${minutes}:${pad(second % 60)}${tail}Z`
}

/**
 * Calendar date of a day counted from 1970-01-01. Years are taken to begin on 1 March. The entries
 * of a listing run out on the same few days.
 */
const formatDay = rememberLast((daysSince1970: number): string => {
  const days = daysSince1970 + EPOCH_DAYS
  const era = Math.floor(days / ERA_DAYS)
  const dayOfEra = days - era * ERA_DAYS
  const leapDays =
    Math.floor(dayOfEra / 1460) - Math.floor(dayOfEra / 36_524) + Math.floor(dayOfEra / 146_096)
  const yearOfEra = Math.floor((dayOfEra - leapDays) / 365)
  const yearStart = 365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100)
  const dayOfYear = dayOfEra - yearStart
  const monthFromMarch = Math.floor((5 * dayOfYear + 2) / 153)
  const date = dayOfYear - Math.floor((153 * monthFromMarch + 2) / 5) + 1
  const month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
  const year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
  return `${String(year).padStart(4, '0')}-${pad(month)}-${pad(date)}`
})

function pad(part: number): string {
  return String(part).padStart(2, '0')
}
