/**
 * Links to members by their numbers inside Raft, in the order of their making. It searches: there
 * are few, and numbers of 53 bits as keys of a `Map` cost three times as much.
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

  /** Adds a link to a member that has none. */
  add(link: L): void {
    this.links = [...this.links, link]
  }

  delete(raftId: number): void {
    this.links = this.links.filter((link) => link.raftId !== raftId)
  }

  clear(): void {
    this.links = []
  }

  /** All of them; what is added or deleted later does not show in it. */
  values(): readonly L[] {
    return this.links
  }

  clone(copy: (link: L) => L): PeerLinks<L> {
    const cloned = new PeerLinks<L>()
    cloned.links = this.links.map(copy)
    return cloned
  }
}
