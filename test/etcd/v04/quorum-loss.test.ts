import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { Lab } from './lab.ts'

// Source: test/fixtures/etcd-0.4/quorum-loss-ttl.json.

test('a leader without quorum appends at most one entry, and commits again once quorum returns', () => {
  const lab = new Lab()
  lab.cluster(3)
  lab.kill(2)
  lab.kill(3)
  const before = lab.member(1)

  lab.wait(seconds(10))
  const alone = lab.member(1)
  lab.start(2)
  lab.wait(seconds(5))

  expect(alone.lastIndex - before.lastIndex).toBeLessThanOrEqual(1)
  expect(alone.commitIndex).toBe(before.commitIndex)
  expect(lab.member(1).commitIndex).toBeGreaterThan(alone.lastIndex)
})

test('without quorum an expired key stays readable with a negative TTL until the next SYNC commits', () => {
  const lab = new Lab()
  lab.cluster(3)
  lab.request(1, 'PUT', '/v2/keys/t', 'value=1&ttl=3')
  lab.kill(2)
  lab.kill(3)
  lab.wait(seconds(6))

  const expired = lab.request(1, 'GET', '/v2/keys/t')
  lab.start(2)
  lab.wait(seconds(5))

  expect(expired?.body).toMatch(/"ttl":-[34],/)
  expect(lab.request(1, 'GET', '/v2/keys/t')?.status).toBe(404)
})

test('writes committed in one batch all report the same Raft index', () => {
  const lab = new Lab()
  lab.cluster(2)
  lab.kill(2)
  lab.wait(ms(200))
  for (const name of ['a', 'b', 'c']) lab.send(name, 1, 'PUT', `/v2/keys/${name}`, 'value=1')
  lab.wait(seconds(2))

  lab.start(2)
  lab.wait(seconds(5))

  const raftIndexes = ['a', 'b', 'c'].map((id) => lab.recorder.response(id)?.indexes[1])
  expect(new Set(raftIndexes).size).toBe(1)
  expect(Number(raftIndexes[0])).toBeGreaterThan(0)
})
