import { expect, test } from 'vitest'
import { runScenario, renderWalkthrough } from '../../../../src/index.ts'
import { type At, bareWorld, founded, start, told, WORKS } from './clusters.ts'

const etcdctl = (run: string, via = 'm1', more = {}) => ({ etcdctl: { run, via, ...more } })
const THREE = founded(1, 2, 3)
const ONE: At = [0, start(1, [1])]
const SLOW: At = [10, { 'slow-disk': { machine: 'leader', by: '3s' } }]

test.each<readonly [string, string, readonly At[]]>([
  [
    'the disk of the leader is slow, and a command runs out of time',
    'slow-disk m1',
    [...THREE, SLOW, [12, etcdctl('put /a 1', 'm1', { timeout: '2s' })]],
  ],
  [
    'a machine is asked whose member was taken off the list',
    'member-gone m3',
    [...THREE, [10, etcdctl('member remove $m3')], [15, etcdctl('put /a 1', 'm3')]],
  ],
])('%s', (_, cause, steps) => {
  expect(told(bareWorld(3, steps))).toEqual([`${cause}: ${WORKS}`])
})

test('a slow disk from which nobody suffers any more is told as it is, and not as over', () => {
  const steps = [SLOW, [12, etcdctl('put /a 1', 'm1', { timeout: '2s' })]] as const
  const later: At = [25, etcdctl('put /a 2', 'm2')]
  const [trouble, ...others] = runScenario(bareWorld(3, [...THREE, ...steps, later])).verifyFixes()

  expect(others).toEqual([])
  expect(trouble?.until).not.toBeNull()
  expect(trouble?.sentence).toMatch(/^Since 10 s the disk of m1 .*\(100ms\)\.$/)
})

test('a slow disk is still the cause when it has ended by itself', () => {
  const write = etcdctl('put /a 1', 'm1', { timeout: '2s' })
  const story = [...THREE, [12, write]] as const
  const steps = [
    ...story.map(([second, done]) => ({ at: `${second}s`, do: done })),
    { at: '10s', do: SLOW[1], lasts: '10s' },
  ]
  const [trouble] = runScenario(bareWorld(3, story, { ends: '30s', steps })).verifyFixes()

  expect(trouble?.name).toBe('slow-disk')
  expect(trouble?.sentence).toMatch(/By 20 s it was over\.$/)
})

test('an expectation that fails without a known cause is not called well', () => {
  const world = bareWorld(1, [ONE], { expect: [{ at: '5s', leader: 'none' }] })
  const text = renderWalkthrough(runScenario(world), { explain: true }).join('\n')

  expect(text).toMatch(/ failed {7}Expected \{ at: 5s, leader: none \}, but m1 leader/)
  expect(text).toMatch(/ cause {8}etcdsim knows none\./)
  expect(text).not.toMatch(/Nobody has a trouble/)
})

test('a database that is full of keys as they are now needs a larger quota', () => {
  const input = 'x'.repeat(4_000)
  const writes = Array.from({ length: 16 }, (_, place): At => {
    return [5 + place, etcdctl(`put /k${place}`, 'm1', { input })]
  })
  const full: At = [0, start(1, [1], { ETCD_QUOTA_BACKEND_BYTES: '60000' })]
  const [trouble] = runScenario(bareWorld(1, [full, ...writes])).verifyFixes()

  expect(trouble?.sentence).toMatch(/with the keys as they are now/)
  expect(trouble?.remedy).toMatch(/^Start every member with a larger quota/)
  expect(trouble?.tried).toMatch(/the command succeeds/)
})

test('a compaction to a revision that has not come is told as such', () => {
  const steps: readonly At[] = [ONE, [5, etcdctl('put /a 1')], [6, etcdctl('compaction 14')]]
  const [trouble] = runScenario(bareWorld(1, steps)).verifyFixes()

  expect(trouble?.sentence).toMatch(/before revision 14, and there have been fewer changes yet/)
  expect(trouble?.remedy).toMatch(/^Name a revision that is there/)
})
