/** Options for `renderWalkthrough`. */
export interface WalkthroughOptions {
  /** Maximum line width in columns; at least 20. Default: 80. */
  readonly width?: number
  /** Use only ASCII characters. Default: false. */
  readonly ascii?: boolean
  /** Use the 16 named ANSI colours. Default: false. */
  readonly color?: boolean
  /**
   * Annotate each step with the documented and the actual behaviour, and add the run's report.
   * For a run without narration, print only the explanation, which may repeat the run without single
   * steps. Default: false.
   */
  readonly explain?: boolean
  /**
   * The flag or key that expands collapsed bootstrap rows, shown as a hint on the summary line.
   * Null disables collapsing. Default: `--all`.
   */
  readonly expandHint?: string | null
  /**
   * Commands to suggest in the footer, one per line. Default: the command that reproduces the run.
   */
  readonly next?: readonly string[]
  /**
   * The answer to a what-if, shown in place of the takeaway. A run without narration then gets
   * generated captions. Default: none.
   */
  readonly differences?: readonly string[]
  /** See `ReportStyle`. */
  readonly troubleshootingPage?: string
}

export const DEFAULT_WIDTH = 80
