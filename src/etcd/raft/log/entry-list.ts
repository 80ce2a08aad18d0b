import { AppendOnlyList } from '../../../base/append-only-list.ts'
import type { Entry } from './entry.ts'

/** Consecutive entries, addressed by their log index. */
export class EntryList extends AppendOnlyList<Entry> {
  /** Adds entries, first discarding any at or after the index of the first one. */
  put(added: readonly Entry[]): void {
    if (added[0] === undefined) return
    const from = added[0].index
    if (from < this.next) this.truncate(from)
    for (const entry of added) this.push(entry)
  }

  override clone(): EntryList {
    return Object.assign(new EntryList(this.first), this)
  }
}
