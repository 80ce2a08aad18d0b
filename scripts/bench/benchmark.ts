/** One benchmark of `npm run bench`. */
export interface Benchmark {
  readonly name: string
  /**
   * Measures one case in this process. Returns a JSON-serializable result or a promise of one, or
   * undefined for an unknown label.
   */
  measure(label: string, flags: readonly string[]): unknown
  /** Runs and prints all cases. Returns false if one misses its budget. */
  run(flags: readonly string[]): boolean | Promise<boolean>
}
