import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { afterEach, expect, test } from 'vitest'
import { serializeRecord } from '../../../../src/world/trace/ndjson.ts'
import { longTest } from '../../../support/long-suite.ts'
import { type ControlHarness, startControlServer } from '../control-harness.ts'

const opened: ControlHarness[] = []
const start = async (): Promise<ControlHarness> => {
  const control = await startControlServer()
  opened.push(control)
  await control.post('/_sim/advance', '{"by": "10s"}')
  return control
}

afterEach(async () => {
  for (const { server } of opened.splice(0)) {
    server.close()
    server.closeAllConnections()
    await once(server, 'close')
  }
})

const fetchTraceLines = async (
  { url }: ControlHarness,
  query: string,
): Promise<readonly string[]> => {
  const text = await (await fetch(`${url}/_sim/trace${query}`)).text()
  return text.split('\n').slice(0, -1)
}

test('returns the same lines as `etcdsim inspect trace`', async () => {
  const control = await start()

  const all = [...control.gateway.session.run.trace].map(serializeRecord)

  expect(await fetchTraceLines(control, '')).toEqual(all)
  expect(await fetchTraceLines(control, '?from=5')).toEqual(all.slice(4))
  expect(await fetchTraceLines(control, `?from=${all.length + 1}`)).toEqual([])
  expect(await fetchTraceLines(control, '?only=raft.*,server.listening&from=2')).toEqual(
    all.slice(1).filter((line) => /"kind":"(raft\.|server\.listening)/.test(line)),
  )
})

test.each(['?from=x', '?from=-1', '?only=raft.became-laeder', '?folow'])(
  'rejects an invalid query with a hint: %s',
  async (query) => {
    const control = await start()

    expect(await control.get(`/_sim/trace${query}`)).toMatchSnapshot()
  },
)

longTest('reports dropped events and returns the retained ones', async () => {
  const control = await start()
  const { session } = control.gateway
  // The run retains every step that had no effect, which a `heal` before the first fault would be.
  session.apply({ kind: 'clock-skew', machine: 'm1', byUs: 1, driftPpm: 0 })
  for (let count = 0; count < 110_000; count += 1) session.apply({ kind: 'heal' })
  session.run.runUntil(session.run.now + 1)

  const lines = await fetchTraceLines(control, '?from=2')

  const { length } = session.run.trace
  const firstRetained = JSON.parse(lines[1] ?? '').seq as number
  expect(JSON.parse(lines[0] ?? '')).toEqual({ kind: 'dropped', from: 2, to: firstRetained - 1 })
  expect(lines.length).toBe(length - firstRetained + 2)
  expect(firstRetained).toBeGreaterThan(2)
})

longTest('streams new events with follow until the simulation is reset', async () => {
  const control = await start()
  const { length } = control.gateway.session.run.trace
  const query = `?from=${length + 1}&follow&only=action.applied`
  const { body } = await fetch(`${control.url}/_sim/trace${query}`)
  const lines = createInterface(Readable.from(body ?? []))[Symbol.asyncIterator]()

  await control.post('/_sim/faults', '{"pause": "m1"}')
  const first = JSON.parse((await lines.next()).value)
  await control.post('/_sim/faults', '{"resume": "m1"}')
  const second = JSON.parse((await lines.next()).value)
  await control.post('/_sim/reset')
  const last = [await lines.next(), await lines.next()]

  expect([first, second].map(({ kind }) => kind)).toEqual(Array(2).fill('action.applied'))
  expect(last.map(({ value }) => value)).toEqual(['{"kind":"reset"}', undefined])
})
