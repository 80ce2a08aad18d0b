import { expect, test } from 'vitest'
import { collapseBootstrap } from '../../../src/analysis/render/collapse-bootstrap.ts'
import type { ArrowRow, MarkerRow, WalkRow } from '../../../src/analysis/render/walk/row.ts'

const step = (collapse: boolean): WalkRow => ({
  kind: 'step',
  step: {
    step: 1,
    text: 'A cluster.',
    when: { kind: 'machine.powered-on' },
    collapse,
    seq: 0,
    clauseSeqs: [],
  },
})

const marker = (actor: string, more: Partial<MarkerRow> = {}): MarkerRow => ({
  ...{ kind: 'marker', t: 0, actor, sign: '●', label: ['up'], style: 'plain' },
  ...more,
})

const register = (actor: string): ArrowRow => ({
  ...{
    kind: 'arrow',
    t: 0,
    actor,
    from: actor,
    to: 'discovery',
    label: ['PUT'],
    style: 'registry',
  },
  ...{ isFailed: false, isRegistration: true },
})

/** Returns the text of collapsed rows and the kind of all others. */
const shown = (...rows: readonly WalkRow[]): readonly string[] =>
  collapseBootstrap(rows).map((row) => (row.kind === 'collapsed' ? row.text : row.kind))

test('collapses bootstrap rows into one line, up to the first client request', () => {
  const client = marker('m1', { isClient: true })
  const rows = [
    marker('m1'),
    marker('m1', { role: 'leader' }),
    marker('m2'),
    marker('m2', { role: 'follower' }),
    marker('m3'),
    client,
  ]

  expect(shown(step(true), ...rows)).toEqual([
    'step',
    'm1 and m2 bootstrap a cluster led by m1',
    'marker',
    'marker',
  ])
  expect(shown(step(false), ...rows)).toHaveLength(7)
})

test('summarizes which machines join or become standbys or proxies', () => {
  const rows = [
    marker('m4', { role: 'follower' }),
    marker('m5', { role: 'standby' }),
    marker('m6', { role: 'proxy' }),
    marker('m7', { role: 'proxy' }),
  ]

  expect(shown(step(true), ...rows)).toEqual([
    'step',
    'm4 joins; m5 becomes a standby; m6 and m7 become proxies',
  ])
})

test('summarizes registrations if no cluster forms, and does not collapse only two rows', () => {
  const rows = [register('m1'), marker('m2'), register('m2')]

  expect(shown(step(true), ...rows)).toEqual(['step', 'm1 and m2 register at the discovery URL'])
  expect(shown(step(true), ...rows.slice(1))).toEqual(['step', 'marker', 'arrow'])
})
