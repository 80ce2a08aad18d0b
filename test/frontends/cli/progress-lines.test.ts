import { expect, test } from 'vitest'
import { ProgressLines } from '../../../src/frontends/cli/run/progress-lines.ts'

test('a long job tells every ten seconds how far it is, and knows when it has to end', () => {
  const told: string[] = []
  let now = 0
  const progress = new ProgressLines({
    all: 200,
    tell: (line) => told.push(line),
    now: () => now,
    leftMs: () => 30_000 - now,
  })

  for (now = 250; now <= 25_000; now += 250) progress.count()

  expect(told).toEqual([
    '40 of 200 runs, 4.0 a second, 20s left\n',
    '80 of 200 runs, 4.0 a second, 10s left\n',
  ])
})
