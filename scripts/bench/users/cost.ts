/** What something costs, simulated or with real etcds. */
export interface Cost {
  /** Milliseconds of processor time, of all members together. */
  readonly cpuMs: number
  /** Milliseconds that pass for members and clients; 0 where their disks decide. */
  readonly timeMs: number
}
