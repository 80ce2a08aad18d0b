import { expect, test } from 'vitest'
import { formatMermaid } from '../../../src/analysis/render/mermaid.ts'
import type { WalkRow } from '../../../src/analysis/render/walk/row.ts'
import { builtinPath } from '../../../src/harness/files/package.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import { renderMermaid } from '../../../src/harness/view/mermaid.ts'
import { runScenario } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'
import { longTest } from '../../support/long-suite.ts'

/** The subset of Mermaid's sequence diagram grammar that the renderer uses. */
const LINE =
  /^(sequenceDiagram| {2}participant p\d+ as [^#;]*| {2}(Note over p\d+(,p\d+)?|p\d+(->>|-->>|-x)p\d+): ([^#;]|#\d+;)+)$/

const HOSTS = [{ name: 'm1', ip: '10.10.10.1' }]

const arrow = (text: string, isBroken = false): WalkRow => ({
  kind: 'arrow',
  t: 0,
  actor: 'm1',
  from: 'm1',
  to: '10.9.9.9',
  label: [text],
  style: 'plain',
  isFailed: isBroken,
})

test('escapes Mermaid syntax and adds a lifeline for an unknown host', () => {
  const rows = [arrow('a; b # c\n%%{x}%% "<wrap: end>"'), arrow('gone', true)]

  expect(formatMermaid(rows, { hosts: HOSTS, maxTime: 0 })).toMatchInlineSnapshot(`
    [
      "sequenceDiagram",
      "  participant p0 as m1 10.10.10.1",
      "  participant p1 as 10.9.9.9",
      "  p0->>p1: 0.000s a#59; b #35; c #37;#37;#123;x#125;#37;#37; #34;#60;wrap#58; end#62;#34;",
      "  p0-xp1: 0.000s gone",
    ]
  `)
})

test('truncates a long run and reports the number of omitted rows', () => {
  const rows = Array.from({ length: 250 }, () => arrow('x'))
  const lines = formatMermaid(rows, { hosts: HOSTS, maxTime: 0 })

  expect(lines).toHaveLength(1 + 2 + 200 + 1)
  expect(lines.at(-1)).toBe(
    '  Note over p0,p1: ... and 50 more: select a time range with --from and --to',
  )
})

longTest.each(['leader-partition', 'stale-token', 'invalid-cloud-config'])(
  'renders %s as valid Mermaid',
  (name) => {
    const lines = renderMermaid(runScenario(loadScenario(builtinPath(name))), {})

    expect(lines.filter((line) => !LINE.test(line))).toEqual([])
  },
)

longTest('draws messages dropped by a partition with a cross', () => {
  const run = runScenario(loadScenario('scenarios/leader-partition.yaml'))

  expect(
    renderMermaid(run, {}).filter((line) => line.includes('partition)')),
  ).toMatchInlineSnapshot(`
    [
      "  p0-xp1: 15.084s lost (partition)",
      "  p0-xp2: 15.084s lost (partition)",
      "  p2-xp0: 15.117s lost (partition)",
      "  p1-xp0: 15.157s lost (partition)",
    ]
  `)
})

longTest('draws the votes of an election without a narration, within the time range', () => {
  const steps = [{ at: '5s', crash: 'leader' }]
  const run = runScenario(scenario({ cluster: 3, steps, duration: '10s' }))
  const arrows = renderMermaid(run, { from: 5_000_000 }).filter((line) => line.includes('>>'))

  expect(arrows.join('\n')).toMatch(/s vote\?\n.*s vote yes/s)
  expect(arrows.filter((line) => !/: [5-9]\.\d+s (pre-)?vote/.test(line))).toEqual([])
})
