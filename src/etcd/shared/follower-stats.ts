/** Latency and outcome counts of the append requests sent to one follower. */
export interface FollowerStats {
  successCount: number
  failCount: number
  currentUs: number
  totalUs: number
  /** The sum of the squared latencies, in two parts. One number would lose its precision in a week. */
  squaresHigh: number
  squaresLow: number
  minUs: number
  maxUs: number
}

const HIGH_UNIT = 1_000_000

/** Creates empty statistics. `minUs` is the minimum that is reported until the first success. */
export function createFollowerStats(minUs: number): FollowerStats {
  const times = { currentUs: 0, totalUs: 0, squaresHigh: 0, squaresLow: 0, minUs, maxUs: 0 }
  return { successCount: 0, failCount: 0, ...times }
}

/** Formats one follower's entry of `/v2/stats/leader`. Times are in milliseconds. */
export function formatFollowerStats(stats: FollowerStats): string {
  const { successCount, totalUs } = stats
  const totalSquares = stats.squaresHigh * HIGH_UNIT + stats.squaresLow
  const averageUs = successCount === 0 ? 0 : totalUs / successCount
  const variance = successCount === 0 ? 0 : totalSquares / successCount - averageUs * averageUs
  return JSON.stringify({
    latency: {
      current: stats.currentUs / 1000,
      average: averageUs / 1000,
      standardDeviation: Math.sqrt(Math.max(0, variance)) / 1000,
      minimum: stats.minUs / 1000,
      maximum: stats.maxUs / 1000,
    },
    counts: { fail: stats.failCount, success: successCount },
  })
}

export function recordAppendSuccess(stats: FollowerStats, latencyUs: number): void {
  stats.minUs = stats.successCount === 0 ? latencyUs : Math.min(stats.minUs, latencyUs)
  stats.maxUs = Math.max(stats.maxUs, latencyUs)
  stats.successCount += 1
  stats.currentUs = latencyUs
  stats.totalUs += latencyUs
  const square = latencyUs * latencyUs
  const high = Math.floor(square / HIGH_UNIT)
  stats.squaresHigh += high
  stats.squaresLow += square - high * HIGH_UNIT
}
