import { GrowingList } from '../../../base/append-only-list.ts'
import type { Entry } from './entry.ts'

/** Entries of consecutive indexes, which are their numbers in the list. */
export class EntryList extends GrowingList<Entry> {
  /** Takes in entries, in the place of those from their first index on. */
  put(added: readonly Entry[]): void {
    if (added[0] === undefined) return
    const from = added[0].index
    if (from < this.next) this.cutFrom(from)
    for (const entry of added) this.push(entry)
  }

  override clone(): EntryList {
    return Object.assign(new EntryList(this.first), this)
  }
}
