import { expect, test } from 'vitest'
import { readJepsenHistory } from '../../../../src/analysis/linearizability/jepsen.ts'
import { checkRegisters } from '../../../../src/analysis/linearizability/register-checker.ts'
import { stormOf } from '../../../../src/harness/fuzz/generate.ts'
import { runScenario } from '../../../../src/harness/run/run.ts'
import { exportRun } from '../../../../src/harness/run/view/export.ts'

const run = runScenario(stormOf({ edition: '3.4', isBeyond: false }, '3'))

test('ShiViz: clocks begin with 1, grow by one, and know no events to come', () => {
  const [expression = '', delimiter, ...lines] = [...exportRun(run, 'shiviz')]
  const clocks = new Map<string, number>()
  const entry = new RegExp(`^${expression.replaceAll('\\n', '\n')}$`)

  expect(delimiter).toBe('')
  for (let place = 0; place < lines.length; place += 2) {
    const { host = '', clock = '{}' } =
      entry.exec(`${lines[place]}\n${lines[place + 1]}`)?.groups ?? {}
    const counts = new Map(Object.entries(JSON.parse(clock) as Record<string, number>))
    expect(counts.get(host)).toBe((clocks.get(host) ?? 0) + 1)
    clocks.set(host, counts.get(host) ?? 0)
    expect([...counts].filter(([other, count]) => count > (clocks.get(other) ?? 0))).toEqual([])
  }
})

test('Perfetto: spans of a lane follow each other, and each request that ends has begun', () => {
  const { traceEvents } = JSON.parse([...exportRun(run, 'perfetto')].join('')) as {
    traceEvents: { ph: string; pid: number; ts: number; dur: number; id: string }[]
  }
  const lanes = new Map<number, number>()
  const begun = new Set(traceEvents.filter(({ ph }) => ph === 'b').map(({ id }) => id))

  for (const { pid, ts, dur } of traceEvents.filter(({ ph }) => ph === 'X')) {
    expect(ts).toBeGreaterThanOrEqual(lanes.get(pid) ?? 0)
    lanes.set(pid, ts + dur)
  }
  expect(traceEvents.filter(({ ph, id }) => ph === 'e' && !begun.has(id))).toEqual([])
})

test('Jepsen: the history is read again, and registers could have made it', () => {
  const history = [...exportRun(run, 'jepsen')].join('\n')

  const operations = readJepsenHistory(history, 'storm.edn')

  expect(operations.length).toBeGreaterThan(5)
  expect(checkRegisters(operations).kind).toBe('linearizable')
})

test('PlantUML and SVG: every line is whole, and nothing in a text is markup', () => {
  const [first, ...rest] = [...exportRun(run, 'plantuml')]
  const svg = [...exportRun(run, 'svg')].join('')
  const tags = [...svg.matchAll(/<(\/?)(\w+)[^<>]*?(\/?)>/g)]
  const open: string[] = []
  for (const [, closes, name = '', isEmpty] of tags) {
    if (closes === '/') expect(open.pop()).toBe(name)
    else if (isEmpty !== '/') open.push(name)
  }

  expect([first, rest.at(-1)]).toEqual(['@startuml', '@enduml'])
  expect(
    rest.slice(0, -1).filter((line) => !/^(participant|note|==|\.\.\.|p\d+ -)/.test(line)),
  ).toEqual([])
  expect(open).toEqual([])
  expect(svg.replace(/<[^<>]*>/g, '')).not.toMatch(/[<>]/)
})
