import { formatTerm } from '../../base/term.ts'
import { formatElapsed } from '../../base/text/format-time.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { seconds } from '../../base/time.ts'
import { findLeader } from '../../sim/host/cluster-status.ts'
import type { MemberRole } from '../../sim/host/member-view.ts'
import type { Style } from './ansi.ts'
import { displayWidth } from './display-width.ts'
import { Line, type LineLayout, wrapText } from './line.ts'
import type { MachineState, MemberState, StateView, TokenState } from './state.ts'

/**
 * Roles in which Raft is running. In other roles, a member's term, leader and log are meaningless.
 */
const IN_RAFT: ReadonlySet<MemberRole> = new Set<MemberRole>([
  'leader',
  'follower',
  'candidate',
  'pre-candidate',
  'snapshotting',
])
const HEADERS = ['machine', 'power', 'etcd', 'term', 'leader', 'log', 'committed', 'applied']
/** Right-aligned columns. */
const NUMERIC_COLUMNS: ReadonlySet<string> = new Set(['term', 'log', 'committed', 'applied'])
const GAP = 2
const INDENT = 11

interface Cell {
  readonly text: string
  readonly style?: Style
  /** True if the value differs from the leader's. */
  readonly isDivergent?: boolean
}

/**
 * Renders one row per machine, followed by member lists, key counts, partitions, clock skew and the
 * discovery registry. Values that differ from the leader's are flagged with `!`. If the table is
 * wider than the terminal, each row is printed as wrapped text. Lines have no trailing newline.
 */
export function renderState(state: StateView, layout: LineLayout): readonly string[] {
  const rows = state.machines.flatMap((machine) => createRows(machine, state.members))
  const raft = state.members.filter(({ role }) => IN_RAFT.has(role))
  const notes = [
    ...divergenceNotes(raft),
    ...clusterNotes(raft),
    ...memberListNotes(raft),
    ...keyNotes(raft),
    ...partitionNotes(state.machines),
    ...clockNotes(state.machines),
  ]
  return [
    ...tableLines(rows, layout),
    ...(notes.length === 0 ? [] : ['']),
    ...notes.flatMap((note) => noteLines(note, layout)),
    ...(state.registry === null ? [] : ['', ...registryLines(state.registry, layout)]),
  ]
}

function createRows(
  machine: MachineState,
  members: readonly MemberState[],
): readonly (readonly Cell[])[] {
  const { name, power, paused } = machine
  const own = members.filter((member) => member.machine === name)
  const up: Cell = paused
    ? { text: 'paused', style: 'fault' }
    : { text: power, style: power === 'on' ? 'plain' : 'not-yet' }
  if (own.length === 0) return [[{ text: name }, up, exitCell(machine)]]
  return own.map((member) => {
    const label = own.length === 1 ? name : `${name} ${member.name}`
    return [{ text: label }, up, ...memberCells(member, findClusterLeader(member, members))]
  })
}

/** For a machine with no running etcd, shows how etcd last exited since boot, if it did. */
function exitCell({ power, exits }: MachineState): Cell {
  const last = exits.findLast(({ program }) => program === 'etcd' || program === 'init')
  if (power !== 'on' || last?.program !== 'etcd') return { text: '-' }
  const { code, signal } = last
  if (code === 0) return { text: 'exited, code 0' }
  return { text: code === null ? `killed by ${signal}` : `exited, code ${code}`, style: 'fault' }
}

function memberCells(member: MemberState, leader: MemberState | undefined): readonly Cell[] {
  const { program, role, isLearner, term, lastIndex, commitIndex, appliedIndex } = member
  const roleName = isLearner && role === 'follower' ? 'learner' : role
  const etcd: Cell = {
    text: program === 'etcd' ? roleName : `${program}: ${roleName}`,
    style: role === 'leader' ? 'leader' : 'plain',
  }
  if (!IN_RAFT.has(role)) return [etcd]
  return [
    etcd,
    { text: formatTerm(term), isDivergent: leader !== undefined && term !== leader.term },
    { text: member.leader ?? 'none', isDivergent: member.leader !== leader?.machine },
    { text: `${lastIndex}`, isDivergent: leader !== undefined && lastIndex < leader.commitIndex },
    { text: `${commitIndex}` },
    { text: `${appliedIndex}` },
  ]
}

/**
 * Returns the leader with the highest term in a member's cluster, or undefined if there is none or
 * more than one.
 */
function findClusterLeader(
  { clusterId }: MemberState,
  members: readonly MemberState[],
): MemberState | undefined {
  const cluster = members.filter((member) => member.clusterId === clusterId)
  return findLeader(cluster.map((view) => ({ view })))?.view
}

function tableLines(rows: readonly (readonly Cell[])[], layout: LineLayout): readonly string[] {
  const widths = HEADERS.map((head, column) => {
    const texts = [head, ...rows.map((row) => row[column]?.text ?? '')]
    return Math.max(...texts.map((text) => displayWidth(text, layout.ascii)))
  })
  const width = widths.reduce((sum, one) => sum + one + GAP, 0)
  if (width > layout.width) return rows.flatMap((row) => rowSentence(row, layout))
  const draw = (cells: readonly Cell[]): string => {
    const line = new Line(layout)
    let left = 1
    for (const [column, head] of HEADERS.entries()) {
      const cell = cells[column] ?? { text: '-' }
      const room = widths[column] ?? 0
      const begin = NUMERIC_COLUMNS.has(head)
        ? left + room - displayWidth(cell.text, layout.ascii)
        : left
      line.put(begin, flaggedText(cell), styleOf(cell))
      left += room + GAP
    }
    return line.finish()
  }
  return [HEADERS.map((text): Cell => ({ text, style: 'heading' })), ...rows].map(draw)
}

function rowSentence(row: readonly Cell[], layout: LineLayout): readonly string[] {
  const [machine = '', ...facts] = row.map((cell, column) => {
    const head = HEADERS[column] ?? ''
    return column < HEADERS.indexOf('term') ? cell.text : `${head} ${flaggedText(cell)}`
  })
  const style = row.some((cell) => styleOf(cell) === 'fault') ? 'fault' : 'plain'
  return wrapText(layout, { indent: 1, text: `${machine}: ${facts.join(', ')}`, style })
}

const flaggedText = ({ text, isDivergent = false }: Cell): string =>
  isDivergent ? `${text}!` : text

const styleOf = ({ style = 'plain', isDivergent = false }: Cell): Style =>
  isDivergent ? 'fault' : style

/** A line below the table. */
interface Note {
  readonly label: string
  readonly text: string
  readonly style?: Style
}

const noteLines = ({ label, text, style = 'plain' }: Note, layout: LineLayout): readonly string[] =>
  wrapText(layout, { first: ` ${label}`, indent: INDENT, text, style })

/** Explains the `!` flags for each cluster. */
function divergenceNotes(raft: readonly MemberState[]): readonly Note[] {
  const clusters = groupBy(raft, ({ clusterId }) => `${clusterId}`)
  return clusters.flatMap((cluster): readonly Note[] => {
    const [first] = cluster
    const leader = first === undefined ? undefined : findClusterLeader(first, cluster)
    if (leader === undefined) {
      const leading = cluster.filter(({ role }) => role === 'leader')
      const fault =
        leading.length === 0 ? 'no leader' : `${namesOf(leading)} are leaders in the same term`
      const whose = clusters.length === 1 ? '' : ` among ${namesOf(cluster)}`
      return [{ label: '!', text: `${fault}${whose}`, style: 'fault' }]
    }
    const divergent = cluster.filter((one) => {
      const isDivergent = memberCells(one, leader).some((cell) => cell.isDivergent === true)
      return (
        isDivergent ||
        formatMemberList(one) !== formatMemberList(leader) ||
        one.keys.digest !== leader.keys.digest
      )
    })
    if (divergent.length === 0) return []
    const text = `${withVerb(divergent, 'differs', 'differ')} from ${leader.machine}, the leader with the highest term`
    return [{ label: '!', text, style: 'fault' }]
  })
}

/** Reports a split-brain. Returns no notes if there is only one cluster. */
function clusterNotes(raft: readonly MemberState[]): readonly Note[] {
  const withClusterId = raft.filter(({ clusterId }) => clusterId !== null)
  const clusters = groupBy(withClusterId, ({ clusterId }) => `${clusterId}`)
  if (clusters.length < 2) return []
  return clusters.map((cluster, index) => {
    const which = index === 0 ? 'in one cluster' : 'in another cluster'
    return { label: 'cluster', text: `${withVerb(cluster, 'is', 'are')} ${which}`, style: 'fault' }
  })
}

const formatMemberList = ({ members }: MemberState): string =>
  formatNameList(members) || 'no members'

function memberListNotes(raft: readonly MemberState[]): readonly Note[] {
  return groupBy(raft, formatMemberList).map((group) => {
    const isDivergent = group.some(
      (one) => formatMemberList(findClusterLeader(one, raft) ?? one) !== formatMemberList(one),
    )
    const list = group[0] === undefined ? '' : formatMemberList(group[0])
    return flagNote(
      { label: 'members', text: `${withVerb(group, 'lists', 'list')} ${list}` },
      isDivergent,
    )
  })
}

function keyNotes(raft: readonly MemberState[]): readonly Note[] {
  const holders = new Map<string, string>()
  return groupBy(raft, ({ keys }) => `${keys.digest}`).map((group) => {
    const isDivergent = group.some(
      (one) => (findClusterLeader(one, raft) ?? one).keys.digest !== one.keys.digest,
    )
    const held = group[0] === undefined ? '' : formatKeys(group[0])
    const others = holders.get(held)
    if (others === undefined) holders.set(held, namesOf(group))
    const but = others === undefined ? '' : `, with different contents than ${others}`
    return flagNote(
      { label: 'keys', text: `${withVerb(group, 'holds', 'hold')} ${held}${but}` },
      isDivergent,
    )
  })
}

const flagNote = (note: Note, isDivergent: boolean): Note =>
  isDivergent ? { ...note, label: `${note.label} !`, style: 'fault' } : note

/**
 * Formats e.g. `2 keys at index 6`. etcd 3.4 has separate v2 and v3 keyspaces; only those in use
 * are shown.
 */
function formatKeys({ keys: { count, v3 }, storeIndex }: MemberState): string {
  if (v3 === null) return `${formatKeyCount(count)} at index ${storeIndex}`
  const isUsed = v3.count > 0 || v3.revision > 1
  const parts = [
    ...(isUsed ? [`${formatKeyCount(v3.count)} at revision ${v3.revision}`] : []),
    ...(count > 0 ? [`${formatKeyCount(count)} (v2 API) at index ${storeIndex}`] : []),
  ]
  return parts.length === 0 ? 'no keys' : parts.join(' and ')
}

const formatKeyCount = (count: number): string =>
  count === 0 ? 'no keys' : `${count} ${count === 1 ? 'key' : 'keys'}`

/** Reports each partition once, from the side of the first machine. */
function partitionNotes(machines: readonly MachineState[]): readonly Note[] {
  const reported = new Set<string>()
  return groupBy(machines, ({ partitionedFrom }) => partitionedFrom.join(' ')).flatMap((group) => {
    const others = (group[0]?.partitionedFrom ?? []).filter((name) => !reported.has(name))
    for (const { name } of group) reported.add(name)
    if (others.length === 0) return []
    const names = formatNameList(group.map(({ name }) => name))
    return [
      {
        label: 'partition',
        text: `${names} cannot reach ${formatNameList(others)}`,
        style: 'fault',
      },
    ]
  })
}

function clockNotes(machines: readonly MachineState[]): readonly Note[] {
  return machines
    .filter(({ clockOffsetUs }) => clockOffsetUs !== 0)
    .map(({ name, clockOffsetUs }) => {
      const side = clockOffsetUs > 0 ? 'ahead' : 'behind'
      return {
        label: 'clock',
        text: `${name} is ${formatElapsed(Math.abs(clockOffsetUs))} ${side}`,
        style: 'fault',
      }
    })
}

/** Renders the token's directory in the discovery service. */
function registryLines(token: TokenState, layout: LineLayout): readonly string[] {
  const { directory, size, hasState, entries } = token
  const keys = [
    ...(size === null ? [] : [`_config/size = ${size}`]),
    ...(hasState ? ['_state = started'] : []),
    ...entries.map(({ key, url, machine, ttlSeconds }) => {
      const ttl = ttlSeconds === null ? '' : `, TTL ${formatElapsed(seconds(ttlSeconds))}`
      return `${key.slice(directory.length + 1)} = ${url} (${machine}${ttl})`
    }),
  ]
  return [
    ...wrapText(layout, { indent: 1, text: directory, style: 'heading' }),
    ...(keys.length === 0 ? ['(empty)'] : keys).flatMap((text) =>
      wrapText(layout, { indent: 3, text, style: 'registry' }),
    ),
  ]
}

const namesOf = (members: readonly MemberState[]): string =>
  formatNameList([...new Set(members.map(({ machine }) => machine))])

const withVerb = (group: readonly MemberState[], singular: string, plural: string): string =>
  `${namesOf(group)} ${group.length === 1 ? singular : plural}`

/** Groups items by key, in order of first appearance. */
function groupBy<T>(all: readonly T[], keyOf: (one: T) => string): readonly (readonly T[])[] {
  const groups = new Map<string, T[]>()
  for (const one of all) {
    const key = keyOf(one)
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [one])
    else group.push(one)
  }
  return [...groups.values()]
}
