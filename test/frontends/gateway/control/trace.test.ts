import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { afterEach, expect, test } from 'vitest'
import { formatEvent } from '../../../../src/world/trace/ndjson.ts'
import { type Opened, open } from '../control-harness.ts'

const opened: Opened[] = []
const start = async (): Promise<Opened> => {
  const control = await open()
  opened.push(control)
  await control.post('/_sim/advance', '{"ms": 10000}')
  return control
}

afterEach(async () => {
  for (const { server } of opened.splice(0)) {
    server.close()
    server.closeAllConnections()
    await once(server, 'close')
  }
})

const linesOf = async ({ url }: Opened, query: string): Promise<readonly string[]> => {
  const text = await (await fetch(`${url}/_sim/trace${query}`)).text()
  return text.split('\n').slice(0, -1)
}

test('the trace has the lines that `etcdsim trace` prints', async () => {
  const control = await start()

  const all = [...control.gateway.session.run.trace].map(formatEvent)

  expect(await linesOf(control, '')).toEqual(all)
  expect(await linesOf(control, '?from=5')).toEqual(all.slice(4))
  expect(await linesOf(control, `?from=${all.length + 1}`)).toEqual([])
  expect(await linesOf(control, '?only=raft.*,server.listening&from=2')).toEqual(
    all.slice(1).filter((line) => /"kind":"(raft\.|server\.listening)/.test(line)),
  )
})

test.each(['?from=x', '?from=-1', '?only=raft.became-laeder', '?folow'])(
  'a query that makes no sense is refused with a remedy: %s',
  async (query) => {
    const control = await start()

    expect(await control.get(`/_sim/trace${query}`)).toMatchSnapshot()
  },
)

test('events that are not kept any more are said, and the rest is told', async () => {
  const control = await start()
  const { session } = control.gateway
  for (let count = 0; count < 110_000; count += 1) session.act({ kind: 'heal' })
  session.run.runUntil(session.run.now + 1)

  const lines = await linesOf(control, '?from=2')

  const { length } = session.run.trace
  const kept = JSON.parse(lines[1] ?? '').seq as number
  expect(JSON.parse(lines[0] ?? '')).toEqual({ kind: 'dropped', from: 2, to: kept - 1 })
  expect(lines.length).toBe(length - kept + 2)
  expect(kept).toBeGreaterThan(2)
})

test('whoever follows is told what comes, until the world is reset', async () => {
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
