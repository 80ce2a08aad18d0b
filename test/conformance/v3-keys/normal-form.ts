import type { Json } from './sequence.ts'

/** The values of this run that placeholders in the recordings stand for. */
export interface Placeholders {
  readonly clusterId: string
  /**
   * Keyed by placeholder name (`m1`, `leader`, `n1`). `{{m1}}` is the decimal ID; `{{m1.peer}}`
   * selects another field.
   */
  readonly members: Map<string, MemberIdentity>
  /**
   * Server-generated lease IDs in order of first appearance. `tokens` does the same for auth
   * tokens.
   */
  readonly leases: string[]
  readonly tokens: string[]
  readonly term: number
  readonly index: number
  readonly ignoresTerm: boolean
  readonly isSingleMember: boolean
}

export interface MemberIdentity {
  readonly id: string
  readonly name: string
  readonly peer: string
  readonly client: string
}

export interface NormalizeOptions {
  readonly isHashExact: boolean
  readonly isBrief: boolean
}

/** Matches IDs long enough to be server-generated. */
const GENERATED_ID = /^\d{13,}$/

const hexOf = (id: string): string => BigInt(id).toString(16)
const fromBase64 = (text: string): string => Buffer.from(text, 'base64').toString('latin1')

/** Replaces the placeholders in a request with the values of this run. */
export function fillPlaceholders(text: string, placeholders: Placeholders, count = 1): string {
  return text.replace(/\{\{([^{}]*(?:\{\{[^{}]*\}\})?[^{}]*)\}\}/g, (whole, inner: string) => {
    if (inner.startsWith('b64:')) {
      return Buffer.from(fillPlaceholders(inner.slice(4), placeholders, count), 'utf8').toString(
        'base64',
      )
    }
    if (inner === 'i') return String(count)
    const [, letter = '', times] = /^(.)\*(\d+)$/.exec(inner) ?? []
    if (times !== undefined) return Buffer.from(letter.repeat(Number(times))).toString('base64')
    const [, lease, isHex] = /^L(\d+)(x?)$/.exec(inner) ?? []
    if (lease !== undefined) {
      const id = placeholders.leases[Number(lease) - 1] ?? '0'
      return isHex === 'x' ? hexOf(id) : id
    }
    const [, token] = /^T(\d+)$/.exec(inner) ?? []
    if (token !== undefined) return placeholders.tokens[Number(token) - 1] ?? whole
    const [name = '', form = 'id'] = inner.split('.')
    const member = placeholders.members.get(name)
    if (member === undefined) return whole
    return form === 'hex' ? hexOf(member.id) : member[form as keyof MemberIdentity]
  })
}

type Fields = Readonly<Record<string, Json>>

const isObject = (value: Json | undefined): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/**
 * Converts a response to its recorded form. Source: test/fixtures/v3-keys/README.md, comparison
 * rules.
 */
export function normalize(
  value: Json,
  placeholders: Placeholders,
  options: NormalizeOptions,
  key = '',
): Json {
  if (Array.isArray(value)) {
    if (options.isBrief && key === 'events') return summarizeEvents(value)
    return value.map((item) => normalize(item, placeholders, options, key))
  }
  if (isObject(value)) {
    registerMember(value, placeholders, key)
    const entries = Object.entries(value).map(([name, inner]) => {
      return [name, normalize(inner, placeholders, options, name)] as const
    })
    return Object.fromEntries(entries)
  }
  return normalizeLeaf(value, placeholders, options, key)
}

function summarizeEvents(events: readonly Json[]): Json {
  const revisions = events.map((event) => {
    const kv = isObject(event) ? event.kv : undefined
    return isObject(kv) ? String(kv.mod_revision) : ''
  })
  return `${events.length} from ${revisions[0]} to ${revisions.at(-1)}`
}

/** Assigns the next placeholder (`n1`, `n2`, ...) to an added member when it first appears. */
function registerMember(value: Fields, { members }: Placeholders, key: string): void {
  const { ID: id } = value
  if ((key !== 'member' && key !== 'members') || typeof id !== 'string') return
  if ([...members.values()].some((known) => known.id === id)) return
  const count = [...members.keys()].filter((name) => name.startsWith('n')).length
  members.set(`n${count + 1}`, { id, name: '', peer: '', client: '' })
}

const SIZES: ReadonlySet<string> = new Set(['dbSize', 'dbSizeInUse', 'remaining_bytes'])
const BYTES: ReadonlySet<string> = new Set(['key', 'value', 'range_end', 'keys', 'name'])

function normalizeLeaf(
  value: Json,
  placeholders: Placeholders,
  options: NormalizeOptions,
  key: string,
): Json {
  if (key === 'cluster_id') return value === placeholders.clusterId ? '{{cluster}}' : value
  if (key === 'raft_term' || key === 'raftTerm') {
    return placeholders.ignoresTerm ? 'TERM' : `t+${Number(value) - placeholders.term}`
  }
  if (key === 'raftIndex' || key === 'raftAppliedIndex') {
    return placeholders.isSingleMember ? `x+${Number(value) - placeholders.index}` : 'INDEX'
  }
  if (SIZES.has(key)) return 'SIZE'
  if (key === 'blob') return 'BLOB'
  if (key === 'hash' && !options.isHashExact) return 'HASH'
  if (typeof value !== 'string') return value
  if (key === 'token') return toPlaceholder(placeholders.tokens, value, 'T')
  if (BYTES.has(key) && value.length > 4000) return `LONG(${fromBase64(value).length})`
  const member = memberPlaceholder(value, placeholders)
  if (member !== undefined) return member
  if (BYTES.has(key)) return normalizeLeaseKey(value, placeholders)
  if (['ID', 'lease'].includes(key) && GENERATED_ID.test(value))
    return toPlaceholder(placeholders.leases, value, 'L')
  return value.replace(/\d{13,}/g, (id) => memberPlaceholder(id, placeholders) ?? id)
}

function toPlaceholder(list: string[], value: string, letter: string): string {
  if (!list.includes(value)) list.push(value)
  return `{{${letter}${list.indexOf(value) + 1}}}`
}

function memberPlaceholder(value: string, { members }: Placeholders): string | undefined {
  for (const [name, { id, ...forms }] of members) {
    if (value === id) return `{{${name}}}`
    for (const [form, text] of Object.entries(forms)) {
      if (text !== '' && text === value) return `{{${name}.${form}}}`
    }
  }
  return undefined
}

/** Replaces a server-generated lease ID at the end of a key with its placeholder. */
function normalizeLeaseKey(value: string, { leases }: Placeholders): string {
  const text = fromBase64(value)
  const [, hex] = /\/([0-9a-f]{13,16})$/.exec(text) ?? []
  if (hex === undefined) return value
  const id = BigInt(`0x${hex}`).toString()
  return `b64(${text.slice(0, -hex.length)}${toPlaceholder(leases, id, 'L').replace('}}', 'x}}')})`
}

/** Drops what overlays leave open: the order of fields, and the wording of the JSON parser. */
export function withoutForm(value: Json): Json {
  if (typeof value === 'string') return value.startsWith('proto:') ? 'proto:' : value
  if (Array.isArray(value)) return value.map(withoutForm)
  if (!isObject(value)) return value
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))
  return Object.fromEntries(entries.map(([name, inner]) => [name, withoutForm(inner)]))
}

const UNORDERED: ReadonlySet<string> = new Set(['members', 'keys', 'alarms', 'errors'])

/** Sorts the lists whose order is unspecified. */
function sortUnordered(value: Json, isOrdered: boolean, key = ''): Json {
  if (Array.isArray(value)) {
    const items = value.map((item) => sortUnordered(item, isOrdered))
    if (!UNORDERED.has(key) && (key !== 'leases' || isOrdered)) return items
    const textOf = (item: Json): string => JSON.stringify(item)
    return items.sort((a, b) => (textOf(a) < textOf(b) ? -1 : 1))
  }
  if (!isObject(value)) return value
  const entries = Object.entries(value).map(([name, inner]) => {
    return [name, sortUnordered(inner, isOrdered, name)] as const
  })
  return Object.fromEntries(entries)
}

/**
 * Compares two responses, including field order. A lease's remaining TTL may differ by one second.
 */
export function isEquivalent(simulated: Json, recorded: Json, isOrdered = false): boolean {
  const ours = sortUnordered(simulated, isOrdered)
  return (
    JSON.stringify(ours) ===
    JSON.stringify(withSimulatedTtl(sortUnordered(recorded, isOrdered), ours))
  )
}

function withSimulatedTtl(recorded: Json, simulated: Json): Json {
  if (Array.isArray(recorded)) {
    const ours = Array.isArray(simulated) ? simulated : []
    return recorded.map((item, position) => withSimulatedTtl(item, ours[position] ?? null))
  }
  if (!isObject(recorded)) return recorded
  const ours = isObject(simulated) ? simulated : {}
  const isClose = Math.abs(Number(recorded.TTL ?? 0) - Number(ours.TTL ?? 0)) <= 1
  if (recorded.grantedTTL !== undefined && isClose && recorded.TTL !== '-1') {
    const { TTL: _, ...rest } = recorded
    const { TTL: left, ...others } = ours
    return JSON.stringify(rest) === JSON.stringify(others)
      ? simulated
      : { ...rest, left: left ?? 0 }
  }
  const entries = Object.entries(recorded).map(([name, inner]) => {
    return [name, withSimulatedTtl(inner, ours[name] ?? null)] as const
  })
  return Object.fromEntries(entries)
}
