/** Times of the appends that one peer got, in microseconds. */
export interface Latency {
  successCount: number
  failCount: number
  currentUs: number
  totalUs: number
  totalSquares: number
  leastUs: number
  mostUs: number
}

/** Nothing sent yet. `leastUs`: what is shown as the least time until there is one. */
export function createLatency(leastUs: number): Latency {
  const times = { currentUs: 0, totalUs: 0, totalSquares: 0, leastUs, mostUs: 0 }
  return { successCount: 0, failCount: 0, ...times }
}

/** The statistics of one peer as both editions show them; times in milliseconds. */
export function renderLatency(latency: Latency): string {
  const { successCount, totalUs, totalSquares } = latency
  const averageUs = successCount === 0 ? 0 : totalUs / successCount
  const variance = successCount === 0 ? 0 : totalSquares / successCount - averageUs * averageUs
  return JSON.stringify({
    latency: {
      current: latency.currentUs / 1000,
      average: averageUs / 1000,
      standardDeviation: Math.sqrt(Math.max(0, variance)) / 1000,
      minimum: latency.leastUs / 1000,
      maximum: latency.mostUs / 1000,
    },
    counts: { fail: latency.failCount, success: successCount },
  })
}

/** Counts an append that went well. */
export function noteAnswered(latency: Latency, tookUs: number): void {
  latency.leastUs = latency.successCount === 0 ? tookUs : Math.min(latency.leastUs, tookUs)
  latency.mostUs = Math.max(latency.mostUs, tookUs)
  latency.successCount += 1
  latency.currentUs = tookUs
  latency.totalUs += tookUs
  latency.totalSquares += tookUs * tookUs
}
