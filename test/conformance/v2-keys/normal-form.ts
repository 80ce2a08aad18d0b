import type { Head } from '../../../src/sim/network/http.ts'

/** What stands for the numbers and names of one run. */
export interface Names {
  readonly clientUrl: string
  readonly peerUrl: string
  /** Store index just before the first step; 0 where indexes are absolute. */
  readonly base: number
  readonly clusterId: string
  /** Members' ids in order of their first appearance. */
  readonly members: string[]
  /** Counters of the store just before the first step. */
  readonly counters: Readonly<Record<string, number>>
}

const KEPT =
  /^(content-type|x-etcd-index|x-etcd-cluster-id|x-raft-index|x-raft-term|allow|location|access-control-allow-.*|x-content-type-options)$/

/** Headers as the recordings keep them. */
export function normalHeaders({ headers }: Head, names: Names): Record<string, string> {
  const normal: Record<string, string> = {}
  for (const [name, value] of headers) {
    const key = name.toLowerCase()
    if (KEPT.test(key)) normal[key] = normalHeader(key, value, names)
  }
  return normal
}

function normalHeader(name: string, value: string, { base, clusterId }: Names): string {
  if (name.startsWith('x-raft-')) return 'NUM'
  if (name === 'x-etcd-index') return value === '0' ? value : `i+${Number(value) - base}`
  return name === 'x-etcd-cluster-id' && value === clusterId ? '{{cluster}}' : value
}

/** Puts the numbers and names of this run into a request. */
export function fill(text: string, names: Names, count: number): string {
  const { base, members, peerUrl, clientUrl } = names
  return text
    .replace(/\{\{i\+(\d+)\}\}/g, (_, offset) => String(base + Number(offset)))
    .replace(/\{\{o\+(\d+)\}\}/g, (_, offset) => inOrder(base + Number(offset)))
    .replace(/\{\{m(\d+)\}\}/g, (_, number) => members[Number(number) - 1] ?? '')
    .replaceAll('{{peerURL}}', peerUrl)
    .replaceAll('{{clientURL}}', clientUrl)
    .replaceAll('{{n}}', String(count))
}

const inOrder = (index: number): string => String(index).padStart(20, '0')

const INDEXES: ReadonlySet<string> = new Set(['modifiedIndex', 'createdIndex', 'index'])
const COUNTS: ReadonlySet<string> = new Set(['recvAppendRequestCnt', 'sendAppendRequestCnt'])
const VERSIONS: ReadonlySet<string> = new Set(['etcdserver', 'etcdcluster'])
const CAPITALS: ReadonlySet<string> = new Set(['startTime', 'uptime'])
/** Offsets this great are compared by presence only. */
const FAR = 100_000

/**
 * A JSON value of this run in the recordings' form.
 *
 * @param nowUs Wall clock at the moment of the answer.
 * @param isSorted The request asked for an order, which is kept.
 */
export function normalJson(
  value: unknown,
  names: Names,
  { nowUs, isSorted }: { readonly nowUs: number; readonly isSorted: boolean },
): unknown {
  const convert = (name: string, member: unknown): unknown => {
    if (Array.isArray(member)) {
      const items = member.map((item) => convert('', item))
      return isSorted ? items : sortItems(items)
    }
    if (typeof member === 'string') return normalText(name, member, names, nowUs)
    if (typeof member === 'number') return normalNumber(name, member, names)
    if (typeof member !== 'object' || member === null) return member
    return Object.fromEntries(
      Object.entries(member).map(([key, item]) => [key, convert(key, item)]),
    )
  }
  return convert('', value)
}

function normalNumber(name: string, value: number, { base, counters }: Names): unknown {
  if (INDEXES.has(name)) return value === 0 ? 0 : `i+${value - base}`
  if (COUNTS.has(name)) return 'COUNT'
  return value - (counters[name] ?? 0)
}

function normalText(name: string, value: string, names: Names, nowUs: number): string {
  if (name === 'expiration') return offsetText((Date.parse(value) * 1000 - nowUs) / 1_000_000)
  if (CAPITALS.has(name)) return name.toUpperCase()
  if (VERSIONS.has(name)) return value.replace(/^\d+\.\d+\.\d+$/, 'SEMVER')
  if (name === 'id' || name === 'leader') return nameMember(value, names.members)
  const { base, members } = names
  let text = value
  members.forEach((id, position) => {
    text = text.replaceAll(id, `{{m${position + 1}}}`)
  })
  text = text.replace(/\b0{10}\d{10}\b/g, (key) => `{{o+${Number(key) - base}}}`)
  return nameUrls(text, names)
}

/** A text with names for the URLs of the member. */
export function nameUrls(text: string, { peerUrl, clientUrl }: Names): string {
  return text.replaceAll(peerUrl, '{{peerURL}}').replaceAll(clientUrl, '{{clientURL}}')
}

function nameMember(id: string, members: string[]): string {
  if (id === '') return id
  if (!members.includes(id)) members.push(id)
  return `{{m${members.indexOf(id) + 1}}}`
}

function offsetText(offset: number): string {
  const rounded = Math.round(offset)
  return `T${rounded < 0 ? '-' : '+'}${Math.abs(rounded)}`
}

function sortItems(items: readonly unknown[]): readonly unknown[] {
  const keyed = items.map((item) => [sortKey(item), item] as const)
  return keyed.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)).map(([, item]) => item)
}

/** Children of a directory go by their keys, members by their peer URLs. */
function sortKey(item: unknown): string {
  if (typeof item !== 'object' || item === null) return ''
  if ('key' in item) return String(item.key)
  return 'peerURLs' in item ? String(item.peerURLs) : ''
}

/**
 * A value in the recordings' form, ready to be compared: what is compared by presence only is taken
 * out, and causes have the numbers of this run, for a number in a text does not tell what it counts.
 */
export function comparable(value: unknown, { base }: Names): unknown {
  return JSON.parse(JSON.stringify(value), (name, member) => {
    const text = String(member)
    if (name === 'cause') return text.replace(/\bi\+(\d+)/g, (_, n) => String(base + Number(n)))
    const isOffset = name === 'expiration' && /^T[+-]\d+$/.test(text)
    return isOffset && Math.abs(Number(text.slice(1))) >= FAR ? 'FAR' : member
  })
}
