import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { findKeyEvents } from '../../../src/analysis/render/playback/key-events.ts'
import { buildWalkRows } from '../../../src/analysis/render/walk/rows.ts'
import { renderWalkthrough } from '../../../src/harness/view/walk.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

const run = (input: Partial<ScenarioInput>) =>
  runScenario(scenario({ cluster: 3, duration: '20s', ...input }))

/** Returns the labels from 5 s on, with `ID` for the ID of a lease. */
function labelsOf(input: Partial<ScenarioInput>): readonly string[] {
  const { trace, narration } = run(input)
  return buildWalkRows([...trace], narration?.bound ?? [], [])
    .flatMap((row) => (row.kind === 'step' || row.t < 5e6 ? [] : row))
    .map((row) => ('label' in row ? row.label[0] : row.text).replace(/[\da-f]{16}/g, 'ID'))
}

const aboutLeases = (input: Partial<ScenarioInput>) =>
  labelsOf(input).filter((label) => /\blease|TTL|keep-alives/.test(label))

const PUT = { at: '5s', put: { key: '/svc', value: 'a', ttl: 5 } } as const

test('shows the TTL of a write, its grant and its expiry once, although a member replays them', () => {
  expect(aboutLeases({ steps: [PUT, { at: '5.05s', crash: 'follower', duration: '7s' }] })).toEqual(
    ['grants lease ID for 5s', 'writes /svc: a, TTL 5s', '/svc expires with its lease'],
  )
})

test('shows and captions the restart of a TTL by a new leader', () => {
  const input = { steps: [PUT, { at: '7s', crash: 'leader' }] }
  const captions = findKeyEvents(
    [...run(input).trace],
    [{ name: 'm1' }, { name: 'm2' }, { name: 'm3' }],
  )

  expect(aboutLeases(input)).toContain('restarts the TTL of /svc: 6s left')
  expect(captions.at(-1)?.text).toMatch(/^On m\d, \/svc expires with its lease\.$/)
})

test('does not claim that a key is gone if its revocation cannot commit', () => {
  const steps = [PUT, { at: '9.9s', isolate: 'leader' }]

  expect(aboutLeases({ steps }).slice(2)).toEqual([
    'the lease of /svc expires, but is not revoked yet',
    'restarts the TTL of /svc: 6s left',
    '/svc expires with its lease',
  ])
})

const readFixture = (name: string): ScenarioInput =>
  parse(readFileSync(`test/fixtures/leases/${name}.yaml`, 'utf8'))

test('shows a revocation whose term and index a restored cluster reuses', () => {
  const expiries = aboutLeases(readFixture('restore')).filter((label) => /expires/.test(label))

  expect(expiries).toEqual(['/k expires with its lease', '/k expires with its lease'])
})

test.each([
  { steps: [PUT, { at: '9.5s', crash: 'followers', duration: '20s' }], duration: '45s' },
  readFixture('retry-transfer'),
])('says that a lease had expired if its revocation is late (%#)', (input) => {
  expect(aboutLeases(input)).toContainEqual(expect.stringMatching(/^revokes expired lease ID/))
})

test('spells a grant the same way on a follower that a paragraph names', () => {
  const grants = ['m1', 'm2', 'm3'].flatMap((machine) => {
    const narration = [
      { step: 1, text: 'Look.', when: { kind: 'lease.granted', machine } } as const,
    ]
    return labelsOf({ steps: [PUT], narration }).filter((label) => label.startsWith('grants'))
  })

  expect(new Set(grants)).toEqual(new Set(['grants lease ID for 5s']))
})

test('counts the leases that a new leader restarts together', () => {
  const grants = Array.from({ length: 4 }, () => ({ at: '5s', etcdctl: 'lease grant 60' }))

  expect(aboutLeases({ steps: [...grants, { at: '7s', crash: 'leader' }] }).at(-1)).toBe(
    'restarts the TTLs of 4 leases',
  )
})

test('shows one row for all renewals of a lock, and the expiry of its lease after the release', () => {
  const steps = [
    { at: '5s', etcdctl: 'lock /l --ttl=3', as: 'holder' },
    { at: '15s', disconnect: 'holder' },
  ]
  const report = renderWalkthrough(run({ steps }), { width: 100, explain: true }).join('\n')

  expect(aboutLeases({ steps })).toEqual([
    'grants lease ID for 3s',
    'keep-alives',
    'lease ID expires',
  ])
  expect(report.match(/sends keep-alives through m\d/g)).toHaveLength(1)
})

test('leaves out the keep-alive streams that a client tries while there is no leader', () => {
  const steps = [
    { at: '5s', etcdctl: 'lock /l --ttl=60' },
    { at: '6s', partition: [['m1'], ['m2'], ['m3']] },
  ]
  const streams = labelsOf({ steps }).filter((label) => label === 'keep-alives')

  expect(streams.length).toBeLessThanOrEqual(2)
})

test('shows a grant only with `ttls`, and an expiry with any part', () => {
  const shown = (part: 'ttls' | 'terms') =>
    aboutLeases({
      steps: [PUT],
      narration: [{ step: 1, text: 'Write.', when: { kind: 'raft.became-leader' }, show: [part] }],
    })

  expect(shown('ttls')).toEqual(['grants lease ID for 5s', '/svc expires with its lease'])
  expect(shown('terms')).toEqual(['/svc expires with its lease'])
})

test.each([
  ['kv.changed', 'key /svc: put at revision 2'],
  ['lease.revoked', 'revokes lease ID'],
  ['etcdctl.exited', 'writes /svc: a, TTL 5s'],
] as const)('gives %s a row if a paragraph names it, whatever that shows', (kind, label) => {
  const narration = [{ step: 1, text: 'Look.', when: { kind }, show: ['terms' as const] }]

  expect(labelsOf({ steps: [PUT], narration })).toContain(label)
})

test('draws an action that a paragraph names by its effect alone', () => {
  const when = { kind: 'action.applied', 'action.kind': 'crash' } as const
  const narration = [{ step: 1, text: 'Crash.', when }]

  expect(labelsOf({ cluster: 1, steps: [{ at: '5s', crash: 'm1' }], narration })).toEqual([
    'power lost',
  ])
})
