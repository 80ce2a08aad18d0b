// A sample of the apply loop's behaviour. The apply-loop-*.long.test.ts files have all cases.

import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import {
  answerTo,
  block,
  END,
  put,
  QUEUED_WRITE,
  rpc,
  simulate,
  timesOf,
} from './blocked-member.ts'

test('a leader whose commit hangs replicates a write, but fails it after 7 s', () => {
  const run = simulate('3.6', [...block('m1', 'commit'), put(12, 'm1', '/a', 'it')], {
    duration: '20s',
  })

  expect(timesOf(run, 'kv.changed', { machine: 'm2', key: '/a' })).toEqual([12])
  expect(answerTo(run, 'it')).toEqual([19, 'code 14: etcdserver: request timed out'])
})

test('a member reads and applies nothing until its defragmentation ends', () => {
  const read = rpc(12, 'm2', 'etcdserverpb.KV/Range', { key: '/a', serializable: true }, 'it')
  const run = simulate('3.6', [...block('m2', 'defrag'), QUEUED_WRITE, read])

  expect(timesOf(run, 'backend.blocked', { machine: 'm2', by: 'defrag' })).toEqual([11])
  expect(timesOf(run, 'kv.changed', { machine: 'm2' })).toEqual([END])
  expect(answerTo(run, 'it')).toEqual([END, 'OK'])
})

test('a commit lasts for two fsyncs of the database', () => {
  const run = simulate(
    '3.6',
    [{ at: '9s', 'slow-disk': { machine: 'm2', by: '2s', file: 'database' } }, put(10, 'm1', '/a')],
    { duration: '15s' },
  )

  expect(timesOf(run, 'backend.unblocked', { lengthUs: seconds(4) })).toEqual([14])
})
