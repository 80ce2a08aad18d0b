import { expect, test } from 'vitest'
import { readJepsenHistory } from '../../../../src/analysis/linearizability/jepsen.ts'
import { checkRegisters } from '../../../../src/analysis/linearizability/register-checker.ts'
import { generateFuzzScenario } from '../../../../src/harness/fuzz/generate.ts'
import { runScenario } from '../../../../src/harness/run/run.ts'
import { exportRun } from '../../../../src/harness/run/view/export.ts'
import { loadScenario } from '../../../../src/load-scenario.ts'
import { threeMachines } from '../../../harness/run/small-scenario.ts'

const run = runScenario(generateFuzzScenario({ etcdVersion: '3.4', allowQuorumLoss: false }, '3'))

test('ShiViz: vector clocks start at 1, increment by 1 and never refer to future events', () => {
  const [expression = '', delimiter, ...lines] = [...exportRun(run, 'shiviz')]
  const clocks = new Map<string, number>()
  const entry = new RegExp(`^${expression.replaceAll('\\n', '\n')}$`)

  expect(delimiter).toBe('')
  for (let index = 0; index < lines.length; index += 2) {
    const { host = '', clock = '{}' } =
      entry.exec(`${lines[index]}\n${lines[index + 1]}`)?.groups ?? {}
    const counts = new Map(Object.entries(JSON.parse(clock) as Record<string, number>))
    expect(counts.get(host)).toBe((clocks.get(host) ?? 0) + 1)
    clocks.set(host, counts.get(host) ?? 0)
    expect([...counts].filter(([other, count]) => count > (clocks.get(other) ?? 0))).toEqual([])
  }
})

test('Perfetto: role spans do not overlap, and every request end has a matching begin', () => {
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

test('Perfetto: every action and invariant violation is exported as an instant', () => {
  const faulty = runScenario(loadScenario('scenarios/bugs/vote-not-persisted.yaml'))
  const actions = [...faulty.trace].filter(({ event }) => event.kind === 'action.applied')

  const { traceEvents } = JSON.parse([...exportRun(faulty, 'perfetto')].join('')) as {
    traceEvents: { ph: string; cat?: string; name: string; ts: number }[]
  }
  const instants = (kind: string) => traceEvents.filter(({ ph, cat }) => ph === 'i' && cat === kind)

  expect(actions.length).toBeGreaterThan(0)
  expect(instants('action.applied').map(({ ts }) => ts)).toEqual(actions.map(({ t }) => t))
  expect(instants('invariant.violated').map(({ ts }) => ts)).toEqual(
    faulty.violations.map(({ at }) => at),
  )
  expect(instants('invariant.violated').map(({ name }) => name)).toContainEqual(
    expect.stringContaining('election-safety is violated'),
  )
})

test('Jepsen: the exported history parses and is linearizable', () => {
  const steps = ['m1', 'm2', 'm3'].flatMap((from, index) => [
    { at: `${10 + index}s`, do: { put: { key: '/register', value: from, from } } },
    {
      at: `${10 + index}s`,
      do: { get: { key: '/register', quorum: true, from } },
      'allow-failure': true,
    },
  ])
  const history = [...exportRun(runScenario(threeMachines({ steps })), 'jepsen')].join('\n')

  const operations = readJepsenHistory(history, 'fuzz.edn')

  expect(operations.length).toBeGreaterThan(5)
  expect(checkRegisters(operations).kind).toBe('linearizable')
})

test('PlantUML and SVG: the output is well-formed and text is escaped', () => {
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
