import type { ResponseHead } from '../../../src/sim/network/http.ts'

/** The values of this run that placeholders in the recordings stand for. */
export interface Placeholders {
  readonly clientUrl: string
  readonly peerUrl: string
  /** The store index before the first step, or 0 if the recording uses absolute indexes. */
  readonly base: number
  readonly clusterId: string
  /** Member IDs in order of first appearance. */
  readonly members: string[]
  /** The store's statistics before the first step. */
  readonly counters: Readonly<Record<string, number>>
}

const RECORDED_HEADERS =
  /^(content-type|x-etcd-index|x-etcd-cluster-id|x-raft-index|x-raft-term|allow|location|access-control-allow-.*|x-content-type-options)$/

/** Keeps the headers that are recorded and replaces run-specific values with placeholders. */
export function normalizeHeaders(
  { headers }: ResponseHead,
  placeholders: Placeholders,
): Record<string, string> {
  const normal: Record<string, string> = {}
  for (const [name, value] of headers) {
    const key = name.toLowerCase()
    if (RECORDED_HEADERS.test(key)) normal[key] = normalizeHeader(key, value, placeholders)
  }
  return normal
}

function normalizeHeader(name: string, value: string, { base, clusterId }: Placeholders): string {
  if (name.startsWith('x-raft-')) return 'NUM'
  if (name === 'x-etcd-index') return value === '0' ? value : `i+${Number(value) - base}`
  return name === 'x-etcd-cluster-id' && value === clusterId ? '{{cluster}}' : value
}

/** Replaces the placeholders in a request with the values of this run. */
export function fillPlaceholders(text: string, placeholders: Placeholders, count: number): string {
  const { base, members, peerUrl, clientUrl } = placeholders
  return text
    .replace(/\{\{i\+(\d+)\}\}/g, (_, offset) => String(base + Number(offset)))
    .replace(/\{\{o\+(\d+)\}\}/g, (_, offset) => inOrderKey(base + Number(offset)))
    .replace(/\{\{m(\d+)\}\}/g, (_, number) => members[Number(number) - 1] ?? '')
    .replaceAll('{{peerURL}}', peerUrl)
    .replaceAll('{{clientURL}}', clientUrl)
    .replaceAll('{{n}}', String(count))
}

const inOrderKey = (index: number): string => String(index).padStart(20, '0')

const INDEXES: ReadonlySet<string> = new Set(['modifiedIndex', 'createdIndex', 'index'])
const COUNTS: ReadonlySet<string> = new Set(['recvAppendRequestCnt', 'sendAppendRequestCnt'])
const VERSIONS: ReadonlySet<string> = new Set(['etcdserver', 'etcdcluster'])
const MASKED_FIELDS: ReadonlySet<string> = new Set(['startTime', 'uptime'])
/** Expiration offsets of at least this many seconds are compared only for presence. */
const FAR_OFFSET_SECONDS = 100_000

/**
 * Replaces run-specific values in a JSON response with placeholders.
 *
 * @param nowUs - The wall clock time of the response.
 * @param isSorted - Whether the request had `sorted=true`. If so, the order of lists is preserved.
 */
export function normalizeJson(
  value: unknown,
  placeholders: Placeholders,
  { nowUs, isSorted }: { readonly nowUs: number; readonly isSorted: boolean },
): unknown {
  const convert = (name: string, member: unknown): unknown => {
    if (Array.isArray(member)) {
      const items = member.map((item) => convert('', item))
      return isSorted ? items : sortItems(items)
    }
    if (typeof member === 'string') return normalizeString(name, member, placeholders, nowUs)
    if (typeof member === 'number') return normalizeNumber(name, member, placeholders)
    if (typeof member !== 'object' || member === null) return member
    return Object.fromEntries(
      Object.entries(member).map(([key, item]) => [key, convert(key, item)]),
    )
  }
  return convert('', value)
}

function normalizeNumber(name: string, value: number, { base, counters }: Placeholders): unknown {
  if (INDEXES.has(name)) return value === 0 ? 0 : `i+${value - base}`
  if (COUNTS.has(name)) return 'COUNT'
  return value - (counters[name] ?? 0)
}

function normalizeString(
  name: string,
  value: string,
  placeholders: Placeholders,
  nowUs: number,
): string {
  if (name === 'expiration') return formatOffset((Date.parse(value) * 1000 - nowUs) / 1_000_000)
  if (MASKED_FIELDS.has(name)) return name.toUpperCase()
  if (VERSIONS.has(name)) return value.replace(/^\d+\.\d+\.\d+$/, 'SEMVER')
  if (name === 'id' || name === 'leader') return memberPlaceholder(value, placeholders.members)
  const { base, members } = placeholders
  let text = value
  members.forEach((id, position) => {
    text = text.replaceAll(id, `{{m${position + 1}}}`)
  })
  text = text.replace(/\b0{10}\d{10}\b/g, (key) => `{{o+${Number(key) - base}}}`)
  return normalizeUrls(text, placeholders)
}

/** Replaces the member's URLs with placeholders. */
export function normalizeUrls(text: string, { peerUrl, clientUrl }: Placeholders): string {
  return text.replaceAll(peerUrl, '{{peerURL}}').replaceAll(clientUrl, '{{clientURL}}')
}

function memberPlaceholder(id: string, members: string[]): string {
  if (id === '') return id
  if (!members.includes(id)) members.push(id)
  return `{{m${members.indexOf(id) + 1}}}`
}

function formatOffset(offset: number): string {
  const rounded = Math.round(offset)
  return `T${rounded < 0 ? '-' : '+'}${Math.abs(rounded)}`
}

function sortItems(items: readonly unknown[]): readonly unknown[] {
  const keyed = items.map((item) => [sortKey(item), item] as const)
  return keyed.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)).map(([, item]) => item)
}

/** Directory children sort by key, members by peer URLs. */
function sortKey(item: unknown): string {
  if (typeof item !== 'object' || item === null) return ''
  if ('key' in item) return String(item.key)
  return 'peerURLs' in item ? String(item.peerURLs) : ''
}

/**
 * Prepares a normalized value for comparison. Distant expirations are masked. Placeholders in
 * `cause` are expanded to this run's indexes, because a number in free text cannot be recognized as
 * an index.
 */
export function toComparable(value: unknown, { base }: Placeholders): unknown {
  return JSON.parse(JSON.stringify(value), (name, member) => {
    const text = String(member)
    if (name === 'cause') return text.replace(/\bi\+(\d+)/g, (_, n) => String(base + Number(n)))
    const isOffset = name === 'expiration' && /^T[+-]\d+$/.test(text)
    return isOffset && Math.abs(Number(text.slice(1))) >= FAR_OFFSET_SECONDS ? 'FAR' : member
  })
}
