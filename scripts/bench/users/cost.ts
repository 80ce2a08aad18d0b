/** The cost of one operation, on a simulated or a real cluster. */
export interface Cost {
  /** CPU time of all members together. */
  readonly cpuMs: number
  /** Latency seen by a client; 0 if it depends on disk speed and is not reported. */
  readonly timeMs: number
}
