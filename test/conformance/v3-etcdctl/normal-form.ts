import type { Expected } from './session.ts'

/** The names of size, term and index fields in JSON and `-w fields` output. */
const VARIABLE_FIELDS =
  'raft_?[tT]erm|raftIndex|raftAppliedIndex|dbSize(?:InUse)?|RaftTerm|RaftIndex|RaftAppliedIndex|DBSize(?:InUse)?'

const RULES: readonly (readonly [RegExp, string])[] = [
  [new RegExp(`"(${VARIABLE_FIELDS})"(:| : )"?\\d+"?`, 'g'), '"$1"$2"{{$1}}"'],
  [/"ttl":\d+/g, '"ttl":"{{ttl}}"'],
  [/"TTL" : \d+/g, '"TTL" : "{{ttl}}"'],
  [/remaining\(\d+s\)/g, 'remaining({{ttl}}s)'],
  [/\b\d+\.\d+(?:ms|µs|s)/g, '{{time}}'],
  [/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+/gm, '{{date}}'],
  [/\b\d+(?:\.\d+)? [kMG]?B\b/g, '{{size}}'],
  // The output of `snapshot status`.
  [/^[0-9a-f]{1,8}, (\d+), \d+, (?=\{\{size)/gm, '{{hash}}, $1, {{keys}}, '],
  [/(true|false), \d+, \d+, \d+, /g, '$1, {{raftTerm}}, {{raftIndex}}, {{raftIndex}}, '],
  [
    /(true|false) \| +\d+ \| +\d+ \| +\d+ \|/g,
    '$1 | {{raftTerm}} | {{raftIndex}} | {{raftIndex}} |',
  ],
  [
    /rpc error: code = (?:Unknown|DeadlineExceeded) desc = context deadline exceeded/g,
    'context deadline exceeded',
  ],
]

/** Maps between the values that vary from run to run and their placeholders in the recordings. */
export class Placeholders {
  /** The first three octets of the members' IP addresses. */
  private readonly net: string
  private readonly ids: Map<string, string>

  /** @param ids - Placeholder names of the members and the cluster, keyed by hex ID. */
  constructor(net: string, ids: ReadonlyMap<string, string>) {
    this.net = net
    this.ids = new Map(ids)
  }

  /** Replaces placeholders with the values of this run. */
  fill(text: string): string {
    return text.replace(/\{\{(\w+)\}\}/g, (whole, name: string) => {
      if (name === 'net') return this.net
      if (/^ip\d$/.test(name)) return `${this.net}.1${name.slice(2)}`
      return [...this.ids].find(([, known]) => known === name)?.[0] ?? whole
    })
  }

  /** Replaces run-specific values with placeholders. */
  normalize(text: string): string {
    let normal = text
      .replaceAll(
        new RegExp(`\\b${this.net.replaceAll('.', '\\.')}\\.1([123])\\b`, 'g'),
        '{{ip$1}}',
      )
      .replaceAll(this.net, '{{net}}')
      .replace(/(?<=ETCD_INITIAL_CLUSTER=")[^"]*/g, (list) => list.split(',').sort().join())
    for (const [pattern, name] of RULES) normal = normal.replace(pattern, name)
    normal = normal
      .replace(/(": ?|" : )(\d{17,20})\b/g, '$1"$2"')
      .replace(/\b(?:\d{17,20}|[0-9a-f]{13,16})\b/g, (id) => this.nameOf(id))
    const isTable = /^\+-/m.test(normal)
    return isTable ? normal.replace(/ {2,}/g, ' ').replace(/-{2,}/g, '-') : normal
  }

  private nameOf(id: string): string {
    const isDecimal = id.length > 16
    const hexadecimal = isDecimal ? BigInt(id).toString(16) : id
    const others = [...this.ids.values()].filter((name) => name.startsWith('id')).length
    const name = this.ids.get(hexadecimal) ?? `id${others + 1}`
    this.ids.set(hexadecimal, name)
    return isDecimal ? `{{${name}.dec}}` : `{{${name}}}`
  }
}

/** Separates the client's JSON log lines from the rest of its stderr. */
export function splitStderr(text: string): Pick<Expected, 'stderr' | 'log'> {
  const lines = text.split('\n')
  const isLog = (line: string): boolean => line.startsWith('{"level"')
  const log = lines.filter(isLog).map((line) => {
    const { msg, error } = JSON.parse(line) as { readonly msg: string; readonly error?: string }
    return error === undefined ? msg : `${msg}: ${error}`
  })
  return { stderr: lines.filter((line) => !isLog(line)).join('\n'), log: [...new Set(log)] }
}

/** Sorts JSON arrays and keys, or the lines of other text, for an order-independent comparison. */
export function sortOutput(text: string): string {
  try {
    return JSON.stringify(sorted(JSON.parse(text)))
  } catch {
    return text
      .split('\n')
      .filter((line) => line !== '')
      .sort()
      .join('\n')
  }
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) {
    return value.map(sorted).sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
  }
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))
  return Object.fromEntries(entries.map(([key, inner]) => [key, sorted(inner)]))
}
