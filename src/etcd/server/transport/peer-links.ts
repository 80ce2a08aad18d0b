/**
 * Links to peers by Raft ID, in insertion order. Lookup is a linear search: there are few links,
 * and a `Map` with 53-bit keys is three times slower.
 */
export class PeerLinks<L extends { readonly raftId: number }> {
  private links: readonly L[] = []

  get(raftId: number): L | undefined {
    const { links } = this
    for (let at = 0; at < links.length; at += 1) if (links[at]?.raftId === raftId) return links[at]
    return undefined
  }

  has(raftId: number): boolean {
    return this.get(raftId) !== undefined
  }

  /** Adds a link. The peer must not have one already. */
  add(link: L): void {
    this.links = [...this.links, link]
  }

  delete(raftId: number): void {
    this.links = this.links.filter((link) => link.raftId !== raftId)
  }

  clear(): void {
    this.links = []
  }

  /** Returns a snapshot of the links, unaffected by later additions and deletions. */
  values(): readonly L[] {
    return this.links
  }

  clone(copy: (link: L) => L): PeerLinks<L> {
    const cloned = new PeerLinks<L>()
    cloned.links = this.links.map(copy)
    return cloned
  }
}
