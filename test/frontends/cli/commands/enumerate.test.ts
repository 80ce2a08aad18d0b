import { expect, test } from 'vitest'
import { longTest } from '../../../support/long-suite.ts'
import { etcdsim } from '../run-cli.ts'

test('lists the faults that leave the bootstrap stuck, by cause', async () => {
  const { code, out } = await etcdsim('enumerate', 'new-cluster', '--kind', 'crash', '--to', '3s')
  expect(out).toContain('No run produced a second cluster. No run failed another check.')
  expect(out).toMatch(/stuck +token-state-without-cluster \(\d+ runs?\)\n.*\n {2}crash m1: /)
  expect(out).toContain('not a proof')
  expect(code).toBe(0)
})

longTest('exits with 1 and prints the fault if one creates a second cluster', async () => {
  const args = [
    '--kind',
    'crash',
    '--from',
    '4s',
    '--to',
    '7s',
    '--shard',
    '1/8',
    '--bug',
    'assume-dead-means-new',
  ]
  const { code, out } = await etcdsim('enumerate', 'new-cluster', ...args)
  expect(out).toMatch(/FAILED +second-cluster/)
  expect(out).toContain('"crash":')
  expect(code).toBe(1)
})

test('a period without steps is an error, not a pass', async () => {
  const { code, err } = await etcdsim('enumerate', 'new-cluster', '--to', '1ms')
  expect([code, err]).toEqual([2, expect.stringContaining('No member takes a step')])
})

test('a period that ends before it starts is an error', async () => {
  const { code, err } = await etcdsim('enumerate', 'new-cluster', '--from', '5s', '--to', '1s')
  expect([code, err]).toEqual([2, expect.stringContaining('before it starts')])
})

test('a shard without faults states its period, and claims nothing', async () => {
  const { out } = await etcdsim('enumerate', 'new-cluster', '--to', '2s', '--shard', '999/999')
  expect(out).toContain('Only the steps from 0s to 2s got a fault.\nNothing was tried')
  expect(out).not.toContain('No run')
})

longTest('no single fault gives the three-machine timeline a second cluster', async () => {
  const { code, out } = await etcdsim('enumerate', 'new-cluster', '--shard', '1/5')
  expect(out).toContain('No run produced a second cluster. No run failed another check.')
  expect(code).toBe(0)
})
