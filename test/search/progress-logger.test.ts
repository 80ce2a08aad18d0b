import { expect, test } from 'vitest'
import { ProgressLogger } from '../../src/search/progress-logger.ts'

test('logs progress every ten seconds and caps the estimate at the deadline', () => {
  const lines: string[] = []
  let now = 0
  const progress = new ProgressLogger({
    total: 200,
    write: (line) => lines.push(line),
    now: () => now,
    remainingMs: () => 30_000 - now,
  })

  for (now = 250; now <= 25_000; now += 250) progress.recordRun()

  expect(lines).toEqual([
    '40 of 200 runs, 4.0 per second, 20s left\n',
    '80 of 200 runs, 4.0 per second, 10s left\n',
  ])
})
