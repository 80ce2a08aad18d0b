/** How a walkthrough of a run looks. */
export interface WalkLook {
  /** Columns; lines are never longer. At least 20; 80 when left out. */
  readonly width?: number
  /** True: ASCII characters only. */
  readonly ascii?: boolean
  /** True: with the 16 named colours. */
  readonly color?: boolean
  /**
   * True: each step says which statement of the document it is, and what real etcd does; cures are tried. Of a run
   * without steps that went wrong, this is all that is told.
   */
  readonly explain?: boolean
  /**
   * What a person says or presses to see the lines in which a well-known cluster comes to be, as the line in their place
   * says; `--all` when left out. Null shows them.
   */
  readonly opener?: string | null
  /** Commands that lead on, one line each. */
  readonly next?: readonly string[]
}

/** Columns of a walkthrough that nobody gave a width. */
export const DEFAULT_WIDTH = 80
