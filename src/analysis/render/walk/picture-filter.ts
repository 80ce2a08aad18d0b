import { isDiscoveryHost } from '../../../world/host-roles.ts'
import type { Label } from '../label.ts'
import type { NarrationStep } from '../narration.ts'
import { hasPart, listParts, type PartName, type PicturePart } from '../picture-parts.ts'
import { type ArrowRow, type MarkerRow, OPERATOR, type WalkRow } from './row.ts'

interface FilterOptions {
  /** If true, a paragraph with `show` also has the rows that one without it would have. */
  readonly showsAll: boolean
  /** If true, every paragraph has the requests for votes and their responses. */
  readonly showsVotes: boolean
}

/** Keeps the rows of a paragraph that correspond to its picture. The states of the machines always stay. */
export class PictureFilter {
  private readonly options: FilterOptions
  private show: readonly PicturePart[] | undefined
  private isCollapsed = false
  /** The heartbeats and comparisons of logs that the paragraph already has. */
  private readonly seen = new Set<string>()

  constructor(options: FilterOptions) {
    this.options = options
  }

  startStep({ show, collapse = false }: NarrationStep): void {
    this.show = show
    this.isCollapsed = collapse
    this.seen.clear()
  }

  /** Returns the row as the paragraph has it, or undefined if it is left out. */
  apply(row: WalkRow): WalkRow | undefined {
    if (row.kind !== 'marker' && row.kind !== 'arrow') return row
    const { show, options } = this
    if (row.kind === 'arrow' && row.part === 'votes' && options.showsVotes) return row
    if (row.part !== undefined)
      return hasPart(show, row.part) && !this.isRoutine(row) ? row : undefined
    if (show === undefined || options.showsAll) return row
    const part = findPart(row)
    const isValue = part === 'requests' && listParts(show, 'value').length > 0
    if (part !== undefined) return hasPart(show, part) || isValue ? row : undefined
    if (hasPart(show, 'terms', 'votes', 'logs', 'last-entries')) return row
    const [first, ...others] = row.label
    return { ...row, label: [first.replace(/ term \d+$/, ''), ...others] satisfies Label }
  }

  /** Returns false if the paragraph leaves out a violation. The summary lists every one. */
  hasViolation(invariant: string): boolean {
    const { show, options } = this
    if (show === undefined || options.showsAll) return true
    return listParts(show, 'violation').some(({ violation }) => violation === invariant)
  }

  /** Returns true for a repeated heartbeat or comparison, and for the Raft messages and entries of a bootstrap. */
  private isRoutine(row: MarkerRow | ArrowRow): boolean {
    if (row.part !== 'heartbeats' && row.part !== 'last-entries') return this.isCollapsed
    const key = row.kind === 'arrow' ? row.to : `${row.actor} ${row.label[0]}`
    return this.seen.size === this.seen.add(key).size
  }
}

/** Returns the part of a row that a paragraph without `show` has too. A machine's state is in none. */
function findPart(row: MarkerRow | ArrowRow): PartName | undefined {
  if (row.startsTtl) return 'ttls'
  if (row.isClient || row.actor === OPERATOR) return 'requests'
  if (row.kind === 'marker') return undefined
  return isDiscoveryHost(row.from) || isDiscoveryHost(row.to) ? 'registry' : 'peers'
}
