import { formatElapsed } from '../../base/text/format-time.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { seconds } from '../../base/time.ts'
import type { MemberRole } from '../../sim/host/member-view.ts'
import type { Style } from './ansi.ts'
import { widthOf } from './display-width.ts'
import { Line, type LineLook, wrapped } from './line.ts'
import type { MachineState, MemberState, StateView, TokenState } from './state.ts'

/** Roles in which Raft runs; in others a member knows of no term, leader or log that counts. */
const IN_RAFT: ReadonlySet<MemberRole> = new Set<MemberRole>([
  'leader',
  'follower',
  'candidate',
  'pre-candidate',
  'snapshotting',
])
const HEADS = ['machine', 'power', 'etcd', 'term', 'leader', 'log', 'committed', 'applied']
/** Columns of numbers, which end at one place. */
const NUMBERS: ReadonlySet<string> = new Set(['term', 'log', 'committed', 'applied'])
const GAP = 2
const INDENT = 11

interface Cell {
  readonly text: string
  readonly style?: Style
  /** Not as the leader has it. */
  readonly isOdd?: boolean
}

/**
 * A row for each machine, and below it what members list and hold, cuts, clocks that are off, and the token's
 * directory. What a member has otherwise than its leader is marked with `!`. Where the table is wider than the
 * terminal each row becomes a sentence. Lines have no line ends.
 */
export function renderState(state: StateView, look: LineLook): readonly string[] {
  const rows = state.machines.flatMap((machine) => rowsOf(machine, state.members))
  const raft = state.members.filter(({ role }) => IN_RAFT.has(role))
  const notes = [
    ...markNotes(raft),
    ...clusterNotes(raft),
    ...listNotes(raft),
    ...keyNotes(raft),
    ...cutNotes(state.machines),
    ...clockNotes(state.machines),
  ]
  return [
    ...tableLines(rows, look),
    ...(notes.length === 0 ? [] : ['']),
    ...notes.flatMap((note) => noteLines(note, look)),
    ...(state.registry === null ? [] : ['', ...tokenLines(state.registry, look)]),
  ]
}

function rowsOf(
  machine: MachineState,
  members: readonly MemberState[],
): readonly (readonly Cell[])[] {
  const { name, power, paused } = machine
  const own = members.filter((member) => member.machine === name)
  const up: Cell = paused
    ? { text: 'paused', style: 'fault' }
    : { text: power, style: power === 'on' ? 'plain' : 'not-yet' }
  if (own.length === 0) return [[{ text: name }, up, endOf(machine)]]
  return own.map((member) => {
    const label = own.length === 1 ? name : `${name} ${member.name}`
    return [{ text: label }, up, ...memberCells(member, leaderFor(member, members))]
  })
}

/** How the etcd of a machine without one has ended since the last boot, if there was any. */
function endOf({ power, exits }: MachineState): Cell {
  const last = exits.findLast(({ program }) => program === 'etcd' || program === 'init')
  if (power !== 'on' || last?.program !== 'etcd') return { text: '-' }
  const { code, signal } = last
  if (code === 0) return { text: 'ended, code 0' }
  return { text: code === null ? `ended by ${signal}` : `ended, code ${code}`, style: 'fault' }
}

function memberCells(member: MemberState, leader: MemberState | undefined): readonly Cell[] {
  const { program, role, isLearner, term, lastIndex, commitIndex, appliedIndex } = member
  const word = isLearner && role === 'follower' ? 'learner' : role
  const etcd: Cell = {
    text: program === 'etcd' ? word : `${program}: ${word}`,
    style: role === 'leader' ? 'leader' : 'plain',
  }
  if (!IN_RAFT.has(role)) return [etcd]
  return [
    etcd,
    { text: `${term}`, isOdd: leader !== undefined && term !== leader.term },
    { text: member.leader ?? 'none', isOdd: member.leader !== leader?.machine },
    { text: `${lastIndex}`, isOdd: leader !== undefined && lastIndex < leader.commitIndex },
    { text: `${commitIndex}` },
    { text: `${appliedIndex}` },
  ]
}

/** The one that leads the latest term of a member's cluster; undefined when none does, or two do. */
function leaderFor(
  { clusterId }: MemberState,
  members: readonly MemberState[],
): MemberState | undefined {
  const leaders = members.filter((one) => one.role === 'leader' && one.clusterId === clusterId)
  const latest = Math.max(...leaders.map(({ term }) => term))
  const [first, second] = leaders.filter(({ term }) => term === latest)
  return second === undefined ? first : undefined
}

function tableLines(rows: readonly (readonly Cell[])[], look: LineLook): readonly string[] {
  const widths = HEADS.map((head, column) => {
    const texts = [head, ...rows.map((row) => row[column]?.text ?? '')]
    return Math.max(...texts.map((text) => widthOf(text, look.ascii)))
  })
  const width = widths.reduce((sum, one) => sum + one + GAP, 0)
  if (width > look.width) return rows.flatMap((row) => rowSentence(row, look))
  const draw = (cells: readonly Cell[]): string => {
    const line = new Line(look)
    let left = 1
    for (const [column, head] of HEADS.entries()) {
      const cell = cells[column] ?? { text: '-' }
      const room = widths[column] ?? 0
      const begin = NUMBERS.has(head) ? left + room - widthOf(cell.text, look.ascii) : left
      line.put(begin, markedText(cell), styleOf(cell))
      left += room + GAP
    }
    return line.finish()
  }
  return [HEADS.map((text): Cell => ({ text, style: 'heading' })), ...rows].map(draw)
}

function rowSentence(row: readonly Cell[], look: LineLook): readonly string[] {
  const [machine = '', ...facts] = row.map((cell, column) => {
    const head = HEADS[column] ?? ''
    return column < HEADS.indexOf('term') ? cell.text : `${head} ${markedText(cell)}`
  })
  const style = row.some((cell) => styleOf(cell) === 'fault') ? 'fault' : 'plain'
  return wrapped(look, { indent: 1, text: `${machine}: ${facts.join(', ')}`, style })
}

const markedText = ({ text, isOdd = false }: Cell): string => (isOdd ? `${text}!` : text)

const styleOf = ({ style = 'plain', isOdd = false }: Cell): Style => (isOdd ? 'fault' : style)

/** A line below the table. */
interface Note {
  readonly label: string
  readonly text: string
  readonly style?: Style
}

const noteLines = ({ label, text, style = 'plain' }: Note, look: LineLook): readonly string[] =>
  wrapped(look, { first: ` ${label}`, indent: INDENT, text, style })

/** What the marks mean here, for each cluster. */
function markNotes(raft: readonly MemberState[]): readonly Note[] {
  const clusters = grouped(raft, ({ clusterId }) => `${clusterId}`)
  return clusters.flatMap((cluster): readonly Note[] => {
    const [first] = cluster
    const leader = first === undefined ? undefined : leaderFor(first, cluster)
    if (leader === undefined) {
      const leading = cluster.filter(({ role }) => role === 'leader')
      const fault = leading.length === 0 ? 'nobody leads' : `${namesOf(leading)} lead the same term`
      const whose = clusters.length === 1 ? '' : ` among ${namesOf(cluster)}`
      return [{ label: '!', text: `${fault}${whose}`, style: 'fault' }]
    }
    const odd = cluster.filter((one) => {
      const isOdd = memberCells(one, leader).some((cell) => cell.isOdd === true)
      return isOdd || listOf(one) !== listOf(leader) || one.keys.digest !== leader.keys.digest
    })
    if (odd.length === 0) return []
    const text = `${who(odd, 'differs', 'differ')} from ${leader.machine}, the latest leader`
    return [{ label: '!', text, style: 'fault' }]
  })
}

/** Nothing as long as there is one cluster. */
function clusterNotes(raft: readonly MemberState[]): readonly Note[] {
  const founded = raft.filter(({ clusterId }) => clusterId !== null)
  const clusters = grouped(founded, ({ clusterId }) => `${clusterId}`)
  if (clusters.length < 2) return []
  return clusters.map((cluster, place) => {
    const which = place === 0 ? 'one cluster' : 'another'
    return { label: 'cluster', text: `${who(cluster, 'is', 'are')} ${which}`, style: 'fault' }
  })
}

const listOf = ({ members }: MemberState): string => formatNameList(members) || 'nobody'

function listNotes(raft: readonly MemberState[]): readonly Note[] {
  return grouped(raft, listOf).map((group) => {
    const isOdd = group.some((one) => listOf(leaderFor(one, raft) ?? one) !== listOf(one))
    const list = group[0] === undefined ? '' : listOf(group[0])
    return marked({ label: 'members', text: `${who(group, 'lists', 'list')} ${list}` }, isOdd)
  })
}

function keyNotes(raft: readonly MemberState[]): readonly Note[] {
  const said = new Map<string, string>()
  return grouped(raft, ({ keys }) => `${keys.digest}`).map((group) => {
    const isOdd = group.some((one) => (leaderFor(one, raft) ?? one).keys.digest !== one.keys.digest)
    const held = group[0] === undefined ? '' : sayKeys(group[0])
    const others = said.get(held)
    if (others === undefined) said.set(held, namesOf(group))
    const but = others === undefined ? '' : `, in another state than ${others}`
    return marked({ label: 'keys', text: `${who(group, 'holds', 'hold')} ${held}${but}` }, isOdd)
  })
}

const marked = (note: Note, isOdd: boolean): Note =>
  isOdd ? { ...note, label: `${note.label} !`, style: 'fault' } : note

/** `2 keys at index 6`; of 3.4, whose versions 2 and 3 have keys of their own, what is in use. */
function sayKeys({ keys: { count, v3 }, storeIndex }: MemberState): string {
  if (v3 === null) return `${sayCount(count)} at index ${storeIndex}`
  const isUsed = v3.count > 0 || v3.revision > 1
  const parts = [
    ...(isUsed ? [`${sayCount(v3.count)} at revision ${v3.revision}`] : []),
    ...(count > 0 ? [`${sayCount(count)} of version 2 at index ${storeIndex}`] : []),
  ]
  return parts.length === 0 ? 'no keys' : parts.join(' and ')
}

const sayCount = (count: number): string =>
  count === 0 ? 'no keys' : `${count} ${count === 1 ? 'key' : 'keys'}`

/** A cut is told once, by the machine that comes first. */
function cutNotes(machines: readonly MachineState[]): readonly Note[] {
  const told = new Set<string>()
  return grouped(machines, ({ cutFrom }) => cutFrom.join(' ')).flatMap((group) => {
    const others = (group[0]?.cutFrom ?? []).filter((name) => !told.has(name))
    for (const { name } of group) told.add(name)
    if (others.length === 0) return []
    const names = formatNameList(group.map(({ name }) => name))
    return [{ label: 'cut', text: `${names} from ${formatNameList(others)}`, style: 'fault' }]
  })
}

function clockNotes(machines: readonly MachineState[]): readonly Note[] {
  return machines
    .filter(({ clockOffUs }) => clockOffUs !== 0)
    .map(({ name, clockOffUs }) => {
      const side = clockOffUs > 0 ? 'ahead' : 'behind'
      return {
        label: 'clock',
        text: `${name} is ${formatElapsed(Math.abs(clockOffUs))} ${side}`,
        style: 'fault',
      }
    })
}

/** The token's directory as the discovery service keeps it. */
function tokenLines(token: TokenState, look: LineLook): readonly string[] {
  const { directory, size, isFounded, entries } = token
  const keys = [
    ...(size === null ? [] : [`_config/size = ${size}`]),
    ...(isFounded ? ['_state = started'] : []),
    ...entries.map(({ key, url, machine, ttlSeconds }) => {
      const left = ttlSeconds === null ? '' : `, ${formatElapsed(seconds(ttlSeconds))} left`
      return `${key.slice(directory.length + 1)} = ${url} (${machine}${left})`
    }),
  ]
  return [
    ...wrapped(look, { indent: 1, text: directory, style: 'heading' }),
    ...(keys.length === 0 ? ['(empty)'] : keys).flatMap((text) =>
      wrapped(look, { indent: 3, text, style: 'registry' }),
    ),
  ]
}

const namesOf = (members: readonly MemberState[]): string =>
  formatNameList([...new Set(members.map(({ machine }) => machine))])

const who = (group: readonly MemberState[], one: string, many: string): string =>
  `${namesOf(group)} ${group.length === 1 ? one : many}`

/** Puts together what has the same key, in the order in which the keys come first. */
function grouped<T>(all: readonly T[], keyOf: (one: T) => string): readonly (readonly T[])[] {
  const groups = new Map<string, T[]>()
  for (const one of all) {
    const key = keyOf(one)
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [one])
    else group.push(one)
  }
  return [...groups.values()]
}
