import { formatNameList } from '../../base/text/name-list.ts'
import type { ArrowRow, KnownRow, MarkRow, WalkRow } from './walk/row.ts'

/** Fewer rows than this are shown as they are. */
const LEAST = 3

/**
 * The rows with one in place of those that only tell how a cluster came to be, below each step that says that this is
 * known: up to the last machine that leads or follows, or the first thing that a client or anyone else outside does.
 * Where no cluster has come to be, the rows tell of addresses on the list.
 */
export function withoutKnown(rows: readonly WalkRow[]): readonly WalkRow[] {
  const kept: WalkRow[] = []
  let position = 0
  for (let row = rows[position]; row !== undefined; row = rows[position]) {
    kept.push(row)
    position += 1
    if (row.kind !== 'step' || row.step.known !== true) continue
    const known = beginningOf(rows, position)
    const [first] = known
    if (first === undefined || known.length < LEAST) continue
    kept.push(foldOf(first, known))
    position += known.length
  }
  return kept
}

type Folded = MarkRow | ArrowRow

function beginningOf(rows: readonly WalkRow[], from: number): readonly Folded[] {
  const known: Folded[] = []
  for (const row of rows.slice(from)) {
    if (row.kind !== 'arrow' && (row.kind !== 'mark' || isNews(row))) break
    known.push(row)
  }
  const last = known.findLastIndex((row) => row.kind === 'mark' && hasRole(row))
  if (last < 0) return known.some(isRegistration) ? known : []
  const next = known.findIndex(({ kind }, position) => position > last && kind !== 'arrow')
  return next < 0 ? known : known.slice(0, next)
}

const isRegistration = (row: Folded): boolean => row.kind === 'arrow' && row.isRegistration === true

/** What a client does, and the end of a server or machine. */
const isNews = ({ isClient, lane, attempt }: MarkRow): boolean =>
  isClient === true || lane === 'ends' || attempt === 'ends'

const hasRole = ({ role }: MarkRow): boolean => role !== undefined

function foldOf(first: Folded, rows: readonly Folded[]): KnownRow {
  const last = new Map<string, MarkRow['role']>()
  for (const row of rows) {
    if (row.kind === 'mark' && row.role !== undefined) last.set(row.actor, row.role)
  }
  const withRole = (...roles: readonly MarkRow['role'][]): readonly string[] =>
    [...last].flatMap(([name, role]) => (roles.includes(role) ? [name] : []))
  const listed = [...new Set(rows.filter(isRegistration).map(({ actor }) => actor))]
  const parts = [
    last.size > 0 ? '' : `${formatNameList(listed)} write their address on the list`,
    sayMembers(withRole('leader', 'follower'), withRole('leader').at(-1)),
    sayOthers(withRole('standby'), 'a standby', 'standbys'),
    sayOthers(withRole('proxy'), 'a proxy', 'proxies'),
  ].filter((part) => part !== '')
  return { kind: 'known', t: rows.at(-1)?.t ?? first.t, text: parts.join('; '), rows }
}

function sayMembers(names: readonly string[], leader: string | undefined): string {
  if (names.length === 0) return ''
  if (leader === undefined) return `${formatNameList(names)} ${names.length === 1 ? 'joins' : 'join'}`
  if (names.length === 1) return `${leader} starts a cluster`
  return `${formatNameList(names)} become a cluster, and ${leader} leads`
}

const sayOthers = (names: readonly string[], one: string, many: string): string =>
  names.length === 0
    ? ''
    : `${formatNameList(names)} ${names.length === 1 ? `becomes ${one}` : `become ${many}`}`
