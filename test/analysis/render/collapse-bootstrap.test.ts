import { expect, test } from 'vitest'
import { withoutKnown } from '../../../src/analysis/render/collapse-bootstrap.ts'
import type { ArrowRow, MarkRow, WalkRow } from '../../../src/analysis/render/walk/row.ts'

const step = (known: boolean): WalkRow => ({
  kind: 'step',
  step: {
    ...{ step: 1, say: 'A cluster.', when: { kind: 'machine.powered-on' }, known },
    ...{ seq: 0, clauseSeqs: [], shownBy: { kind: 'machine.paused' } },
  },
})

const mark = (actor: string, more: Partial<MarkRow> = {}): MarkRow => ({
  ...{ kind: 'mark', t: 0, actor, sign: '●', label: ['up'], style: 'plain' },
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
  ...{ isBroken: false, isRegistration: true },
})

/** What is shown: the text of folded rows, the kind of others. */
const shown = (...rows: readonly WalkRow[]): readonly string[] =>
  withoutKnown(rows).map((row) => (row.kind === 'known' ? row.text : row.kind))

test('a known beginning is one line, up to what a client does', () => {
  const client = mark('m1', { isClient: true })
  const rows = [
    ...[mark('m1'), mark('m1', { role: 'leader' }), mark('m2'), mark('m2', { role: 'follower' })],
    ...[mark('m3'), client],
  ]

  expect(shown(step(true), ...rows)).toEqual([
    ...['step', 'm1 and m2 become a cluster, and m1 leads', 'mark', 'mark'],
  ])
  expect(shown(step(false), ...rows)).toHaveLength(7)
})

test('it tells who joins, stands by or becomes a proxy', () => {
  const rows = [
    ...[mark('m4', { role: 'follower' }), mark('m5', { role: 'standby' })],
    ...[mark('m6', { role: 'proxy' }), mark('m7', { role: 'proxy' })],
  ]

  expect(shown(step(true), ...rows)).toEqual([
    ...['step', 'm4 joins; m5 becomes a standby; m6 and m7 become proxies'],
  ])
})

test('without a cluster it tells of addresses, and two rows stay as they are', () => {
  const rows = [register('m1'), mark('m2'), register('m2')]

  expect(shown(step(true), ...rows)).toEqual(['step', 'm1 and m2 write their address on the list'])
  expect(shown(step(true), ...rows.slice(1))).toEqual(['step', 'mark', 'arrow'])
})
