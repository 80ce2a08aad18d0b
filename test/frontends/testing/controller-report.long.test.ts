import { expect, test } from 'vitest'
import { check, type World } from '../../../src/frontends/testing/testing.ts'

async function body(world: World): Promise<void> {
  const listMembers = () => world.v3('m2').call('etcdserverpb.Cluster/MemberList', {})
  await world.runApp(listMembers, { on: ['operator'] })
  await world.apply({ crash: 'm1', duration: 'forever' })
  await world.apply({ audit: true })
  await world.advance('15s')
  await world.apply({ 'stop-faults': true })
  expect(world.members).not.toContain('m1')
}

test("the report of a controller's test says what happened, in short rows", async () => {
  const examples = [{ seed: 1, faults: [{ at: '1s', pause: 'm3', duration: '1ms' }] }]
  let runs = 0
  // The first run is the one without faults.
  const failsWithFaults = (world: World) =>
    body(world)
      .catch((error) => runs++ > 0 && Promise.reject(error))
      .then(Object)

  const { message } = await check(3, { seed: 1, examples }, failsWithFaults).catch(Object)

  expect(message).toMatch(/MemberList \{\}: \{members: \[m\d, m\d, m\d\]\}\n/)
  expect(message).toMatch(/ step +power loss on m1 for ever/)
  expect(message).toMatch(/ fault +pause m3/)
  expect(message).toContain('all faults are healed, except those that last for ever')
  expect(message).not.toMatch(/lease|Expected: undefined/)
})
