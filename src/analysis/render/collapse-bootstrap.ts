import { formatNameList } from '../../base/text/name-list.ts'
import type { ArrowRow, CollapsedRow, MarkerRow, WalkRow } from './walk/row.ts'

/** Shorter sequences are not collapsed. */
const MIN_COLLAPSED_ROWS = 3

/**
 * Replaces the bootstrap rows under each step that has `collapse` set with one summary row. The
 * collapsed range ends at the last role change before the first client request, injected action or
 * exit. If no cluster formed, the summary names the machines that registered at the discovery URL.
 */
export function collapseBootstrap(given: readonly WalkRow[]): readonly WalkRow[] {
  // What is in effect from the start, such as an injected bug, does not interrupt the bootstrap.
  const isCollapsed = given.find((row) => row.kind === 'step')?.step.collapse === true
  const isPreset = (row: WalkRow) => isCollapsed && row.kind === 'note' && row.t === 0
  const rows = [...given.filter(isPreset), ...given.filter((row) => !isPreset(row))]
  const kept: WalkRow[] = []
  let position = 0
  for (let row = rows[position]; row !== undefined; row = rows[position]) {
    kept.push(row)
    position += 1
    if (row.kind !== 'step' || row.step.collapse !== true) continue
    const bootstrapRows = findBootstrapRows(rows, position)
    const [first] = bootstrapRows
    if (first === undefined || bootstrapRows.length < MIN_COLLAPSED_ROWS) continue
    kept.push(createCollapsedRow(first, bootstrapRows))
    position += bootstrapRows.length
  }
  return kept
}

type CollapsibleRow = MarkerRow | ArrowRow

function findBootstrapRows(rows: readonly WalkRow[], from: number): readonly CollapsibleRow[] {
  const bootstrapRows: CollapsibleRow[] = []
  for (const row of rows.slice(from)) {
    if ((row.kind !== 'arrow' && row.kind !== 'marker') || endsCollapse(row)) break
    bootstrapRows.push(row)
  }
  const last = bootstrapRows.findLastIndex((row) => row.kind === 'marker' && hasRole(row))
  if (last < 0) return bootstrapRows.some(isRegistration) ? bootstrapRows : []
  const next = bootstrapRows.findIndex(({ kind }, position) => position > last && kind !== 'arrow')
  return next < 0 ? bootstrapRows : bootstrapRows.slice(0, next)
}

const isRegistration = (row: CollapsibleRow): boolean =>
  row.kind === 'arrow' && row.isRegistration === true

/** Client activity, heartbeats, etcd exits and power-offs are never collapsed. */
const endsCollapse = (row: CollapsibleRow): boolean =>
  row.isClient === true ||
  (row.kind === 'arrow' ? row.part === 'heartbeats' : row.lane === 'end' || row.attempt === 'end')

const hasRole = ({ role }: MarkerRow): boolean => role !== undefined

function createCollapsedRow(first: CollapsibleRow, rows: readonly CollapsibleRow[]): CollapsedRow {
  const last = new Map<string, MarkerRow['role']>()
  for (const row of rows) {
    if (row.kind === 'marker' && row.role !== undefined) last.set(row.actor, row.role)
  }
  const withRole = (...roles: readonly MarkerRow['role'][]): readonly string[] =>
    [...last].flatMap(([name, role]) => (roles.includes(role) ? [name] : []))
  const registered = [...new Set(rows.filter(isRegistration).map(({ actor }) => actor))]
  const parts = [
    last.size > 0
      ? ''
      : `${formatNameList(registered)} ${registered.length === 1 ? 'registers' : 'register'} at the discovery URL`,
    formatMembers(withRole('leader', 'follower'), withRole('leader').at(-1)),
    formatNonMembers(withRole('standby'), 'a standby', 'standbys'),
    formatNonMembers(withRole('proxy'), 'a proxy', 'proxies'),
  ].filter((part) => part !== '')
  return { kind: 'collapsed', t: rows.at(-1)?.t ?? first.t, text: parts.join('; '), rows }
}

function formatMembers(names: readonly string[], leader: string | undefined): string {
  if (names.length === 0) return ''
  if (leader === undefined)
    return `${formatNameList(names)} ${names.length === 1 ? 'joins' : 'join'}`
  if (names.length === 1) return `${leader} bootstraps a cluster`
  return `${formatNameList(names)} bootstrap a cluster led by ${leader}`
}

const formatNonMembers = (names: readonly string[], singular: string, plural: string): string =>
  names.length === 0
    ? ''
    : `${formatNameList(names)} ${names.length === 1 ? `becomes ${singular}` : `become ${plural}`}`
