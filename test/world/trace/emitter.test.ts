import { expect, test } from 'vitest'
import { RunEvents } from '../../../src/world/trace/emitter.ts'
import { FanOut } from '../../../src/world/trace/fan-out.ts'
import type { TraceRecord } from '../../../src/world/trace-record.ts'
import { runOf } from './run-builder.ts'

const RUN = runOf(
  [1, 'm1', { kind: 'machine.paused' }],
  [2, 'm1', { kind: 'machine.resumed' }],
  [3, 'm2', { kind: 'machine.paused' }],
)

function emitRun(events: RunEvents): void {
  for (const record of RUN) new FanOut([events], {}).emit(record)
}

test('calls listeners for their kind in registration order, then the * listeners', () => {
  const received: string[] = []
  const events = new RunEvents()
    .on('*', ({ seq }) => received.push(`* ${seq}`))
    .on('machine.paused', ({ seq }) => received.push(`paused ${seq}`))
    .once('machine.paused', ({ seq }) => received.push(`once ${seq}`))

  emitRun(events)

  expect(received).toEqual(['paused 1', 'once 1', '* 1', '* 2', 'paused 3', '* 3'])
})

test('off removes one registration, and hasListener reports subscribed kinds', () => {
  const received: number[] = []
  const listener = ({ seq }: TraceRecord): void => void received.push(seq)
  const events = new RunEvents().on('machine.paused', listener).on('machine.paused', listener)

  const before = [events.hasListener('machine.paused'), events.hasListener('machine.resumed')]
  events.off('machine.paused', listener).off('machine.resumed', listener)
  emitRun(events)

  expect(before).toEqual([true, false])
  expect(received).toEqual([1, 3])
})

test('rethrows the first listener exception once, and still calls the other listeners', () => {
  const received: number[] = []
  const events = new RunEvents()
    .on('*', ({ seq }) => {
      throw new Error(`no ${seq}`)
    })
    .on('*', ({ seq }) => received.push(seq))

  emitRun(events)

  expect(received).toEqual([1, 2, 3])
  expect(() => events.rethrow()).toThrow('no 1')
  expect(() => events.rethrow()).not.toThrow()
})
