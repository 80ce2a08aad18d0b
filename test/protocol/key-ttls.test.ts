// When a user's key with a TTL expires, in the v2 and the v3 API. leases.test.ts has the promises that
// only leases make.

import { check, type World } from 'etcdsim/testing'
import { describe, expect, test } from 'vitest'
import { forAll, NO_TIMEOUT, search } from './clusters.ts'
import {
  APIS,
  APIS_BY_VERSION,
  clustersWithSnapshots,
  etcdctl,
  expectExpiry,
  fillLog,
  followersOf,
  grant,
  inSeconds,
  LEASE_VERSIONS,
  put,
  singleMembers,
  staticClusters,
  V2_VERSIONS,
  VALUE,
} from './expiry.ts'

/** Sends a form to the v2 API, for the parameters that the step `put` lacks. */
function putForm(world: World, key: string, body: string, to = 'leader') {
  const headers = { 'Content-Type': 'application/x-www-form-urlencoded' }
  const url = `${world.url(to)}/v2/keys${key}`
  return world.apply({ curl: { url, method: 'PUT', headers, body, redirects: 1 } })
}

describe('a key expires soon after its TTL, and not before', NO_TIMEOUT, () => {
  test.each(APIS_BY_VERSION)(
    'whichever member got the write, with %s on %s',
    async (api, version) => {
      await forAll(staticClusters(version, { max: 5 }), async (world) => {
        const deadlines: Record<string, number> = { '/none': await put(world, api, '/none') }

        // The keys expire in another order than they are written, and at all phases of the scan.
        for (const to of world.machines) {
          deadlines[`/long/${to}`] = await put(world, api, `/long/${to}`, 5, to)
          deadlines[`/short/${to}`] = await put(world, api, `/short/${to}`, 2, to)
          await world.advance('150ms')
        }

        await expectExpiry(world, deadlines)
      })
    },
  )

  describe.each(APIS)('with %s on %s', (api, versions) => {
    test('also after an hour, and again after the last key has gone', async () => {
      await forAll(singleMembers(versions), async (world) => {
        await expectExpiry(world, { '/a': await put(world, api, '/a', 3600) })
        await expectExpiry(world, { '/a': await put(world, api, '/a', 2) })
      })
    })

    // The leader revokes 16 leases at a time.
    test('also if 40 keys expire at once', async () => {
      await forAll(singleMembers(versions), async (world) => {
        const keys = Array.from({ length: 40 }, (_, index) => `/${index}`)

        const writes = keys.map(async (key) => [key, await put(world, api, key, 2)] as const)

        await expectExpiry(world, Object.fromEntries(await Promise.all(writes)))
      })
    })

    test('also if the clocks of the followers are wrong', async () => {
      await forAll(staticClusters(versions), async (world) => {
        const [fast = '', slow = ''] = followersOf(world)
        const deadline = await put(world, api, '/a', 3)

        await world.apply({ 'clock-skew': { machine: fast, by: '1m' } })
        await world.apply({ 'clock-skew': { machine: slow, by: '-1m' } })

        await expectExpiry(world, { '/a': deadline })
      })
    })

    test('but later if faults delay it', async () => {
      const faults = { after: '1s', maxDuration: '10s', exclude: ['clock-skew'] } as const

      await check(staticClusters(versions), { ...search(), faults }, async (world) => {
        const earliest = inSeconds(8)
        const deletion =
          api === 'v2'
            ? ({ kind: 'store.expired', key: '/a' } as const)
            : ({ kind: 'kv.changed', key: '/a', operation: 'delete' } as const)
        world.on(deletion, () => world.assert(Date.now() >= earliest))

        await put(world, api, '/a', 8)
        await world.advance('10s')
        await world.apply({ 'stop-faults': true })

        await world.eventually({ store: { '/a': null }, on: world.members })
      })
    })

    test('but not until there is a quorum', async () => {
      await forAll(staticClusters(versions), async (world) => {
        await put(world, api, '/a', 2)
        await world.advance('200ms')

        await world.apply({ partition: world.machines.map((machine) => [machine]) })
        await world.advance('6s')
        world.assert({ store: { '/a': VALUE }, on: world.machines })

        await world.apply({ heal: true })
        await world.eventually({ store: { '/a': null }, on: world.machines })
      })
    })
  })

  test.each(V2_VERSIONS)(
    'but a v2 key expires early if the clock of the leader jumps, on %s',
    (versions) =>
      forAll(staticClusters(versions), async (world) => {
        await put(world, 'v2', '/a', 60)
        await world.advance('200ms')

        await world.apply({ 'clock-skew': { machine: 'leader', by: '1m' } })

        await world.eventually({ store: { '/a': null }, on: world.machines }, { within: '1s' })
      }),
  )

  test('while a lease ignores that jump', () =>
    forAll(staticClusters(LEASE_VERSIONS), async (world) => {
      const deadline = await put(world, 'v3', '/a', 3)

      await world.apply({ 'clock-skew': { machine: 'leader', by: '1m' } })

      await expectExpiry(world, { '/a': deadline })
    }))

  test('but a lease lasts at least 1.5 election timeouts', () =>
    forAll(singleMembers(LEASE_VERSIONS), async (world) => {
      await put(world, 'v3', '/a', 1)

      await expectExpiry(world, { '/a': inSeconds(2) })
    }))
})

describe('a renewal restarts the TTL', NO_TIMEOUT, () => {
  test.each(V2_VERSIONS)('of a v2 key on %s', async (versions) => {
    const forms = {
      '/set': `value=${VALUE}`,
      '/update': `value=${VALUE}&prevExist=true`,
      '/swap': `value=${VALUE}&prevValue=${VALUE}`,
      // etcd 0.4 cannot refresh a key without its value.
      ...(versions !== '0.4' && {
        '/refresh': 'refresh=true',
        '/refresh-existing': 'refresh=true&prevExist=true',
        '/refresh-unchanged': `refresh=true&prevValue=${VALUE}`,
      }),
    }

    await forAll(staticClusters(versions), async (world) => {
      const deadlines: Record<string, number> = {}
      for (const key of Object.keys(forms)) await put(world, 'v2', key, 3)

      for (const to of world.machines) {
        await world.advance('2s')
        world.assert({ event: { kind: 'store.expired' }, count: 0 })
        for (const [key, form] of Object.entries(forms)) {
          await putForm(world, key, `${form}&ttl=3`, to)
          deadlines[key] = inSeconds(3)
        }
      }

      await expectExpiry(world, deadlines)
    })
  })

  describe('of a lease', () => {
    test.each(['leader', 'follower'])('through the %s, and of no other lease', async (to) => {
      await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
        const { id } = await grant(world, 4, ['/renewed'])
        const other = await grant(world, 6, ['/other'])

        for (const wait of ['3s', '1500ms'] as const) {
          await world.advance(wait)
          expect(await etcdctl(world, `lease keep-alive --once ${id}`, to)).toContain('TTL(4)')
        }

        await expectExpiry(world, { '/renewed': inSeconds(4), '/other': other.deadline })
      })
    })

    test('and of each lease that a stream names', async () => {
      await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
        const leases = [await grant(world, 3, ['/a']), await grant(world, 4, ['/b'])]
        await world.advance('2s')

        const body = leases.map(({ id }) => `{"ID":"${BigInt(`0x${id}`)}"}`).join('\n')
        const url = `${world.url('follower')}/v3/lease/keepalive`
        await world.apply({ curl: { url, method: 'POST', body } })

        await expectExpiry(world, { '/a': inSeconds(3), '/b': inSeconds(4) })
      })
    })

    test('for as long as its client lives, also if the leader dies', async () => {
      await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
        const [to = ''] = followersOf(world)
        const { id } = await grant(world, 15, ['/a'])
        await world.apply({ etcdctl: { run: `lease keep-alive ${id}`, from: 'operator', to } })

        await world.apply({ kill: 'leader' })
        await world.advance('25s')
        await world.eventually({ event: { kind: 'etcdctl.output' } })
        const deadline = inSeconds(15)
        await world.apply({ partition: [['operator'], world.machines] })

        await expectExpiry(world, { '/a': deadline })
      })
    })

    test('but a write to its key does not', async () => {
      await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
        const { id, deadline } = await grant(world, 3, ['/old'])
        await world.advance('2s')

        await etcdctl(world, `put /old ${VALUE} --lease=${id}`)
        await etcdctl(world, `put /new ${VALUE} --lease=${id}`)

        await expectExpiry(world, { '/old': deadline, '/new': deadline })
      })
    })
  })
})

describe('only the latest TTL of a key counts', NO_TIMEOUT, () => {
  test.each(APIS)('with %s on %s', async (api, versions) => {
    await forAll(staticClusters(versions), async (world) => {
      for (const key of ['/longer', '/shorter', '/removed', '/recreated'])
        await put(world, api, key, 4)
      await put(world, api, '/added')
      const unchanged = await put(world, api, '/rejected', 4)

      await world.apply({ delete: { api, key: '/recreated' } })
      const creation = { api, key: '/rejected', ttl: 60, 'prev-exist': false }
      await world.apply({ put: creation, 'allow-failure': true })

      await expectExpiry(world, {
        '/longer': await put(world, api, '/longer', 6),
        '/shorter': await put(world, api, '/shorter', 2),
        '/removed': await put(world, api, '/removed'),
        '/recreated': await put(world, api, '/recreated'),
        '/added': await put(world, api, '/added', 3),
        '/rejected': unchanged,
      })
    })
  })

  test.each(V2_VERSIONS)('also after a conditional write of a v2 key on %s', async (versions) => {
    await forAll(staticClusters(versions), async (world) => {
      const deadlines: Record<string, number> = {}

      for (const condition of ['prevExist=true', `prevValue=${VALUE}`]) {
        const key = `/${condition.replace('=', '/')}`
        await put(world, 'v2', `${key}/removed`, 2)
        await putForm(world, `${key}/removed`, `value=${VALUE}&${condition}`)
        deadlines[`${key}/removed`] = Number.POSITIVE_INFINITY
        await put(world, 'v2', `${key}/added`)
        await putForm(world, `${key}/added`, `value=${VALUE}&${condition}&ttl=3`)
        deadlines[`${key}/added`] = inSeconds(3)
      }

      await expectExpiry(world, deadlines)
    })
  })

  test('also after the other writes of v3', async () => {
    await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
      const keys = ['/ignore-lease', '/ignore-value', '/txn/moved', '/txn/removed', '/range/a']
      const old = await grant(world, 2, keys)
      const { id, deadline } = await grant(world, 4)

      await etcdctl(world, `put /ignore-lease ${VALUE} --ignore-lease`)
      await etcdctl(world, `put /ignore-value --ignore-value --lease=${id}`)
      const input = `\nput /txn/moved ${VALUE} --lease=${id}\nput /txn/removed ${VALUE}\n\n\n`
      await world.apply({ etcdctl: { run: 'txn', input } })
      await etcdctl(world, 'del /range/ --prefix')
      const attached = await etcdctl(world, `lease timetolive ${old.id} --keys`)

      expect(attached).toContain('keys([/ignore-lease])')
      await expectExpiry(world, {
        '/ignore-lease': old.deadline,
        '/ignore-value': deadline,
        '/txn/moved': deadline,
        '/txn/removed': Number.POSITIVE_INFINITY,
        '/range/a': await put(world, 'v3', '/range/a'),
      })
    })
  })
})

describe('every member reports the remaining time', NO_TIMEOUT, () => {
  test.each(V2_VERSIONS)('of a v2 key on %s, rounded up', async (versions) => {
    await forAll(staticClusters(versions), async (world) => {
      const deadline = await put(world, 'v2', '/a', 5)
      await world.advance('2300ms')

      for (const to of world.machines) {
        const { output } = await world.apply({ get: { api: 'v2', key: '/a', to } })
        expect(JSON.parse(output).node.ttl).toBe(3)
      }

      await expectExpiry(world, { '/a': deadline })
    })
  })

  test('of a lease, rounded down', async () => {
    await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
      const { id, deadline } = await grant(world, 5, ['/b', '/a'])
      await world.advance('2100ms')

      for (const to of world.machines) {
        const output = await etcdctl(world, `lease timetolive ${id} --keys`, to)
        expect(output).toMatch(/TTL\(5s\), remaining\(2s\), attached keys\(\[(\/a \/b|\/b \/a)\]\)/)
      }

      await expectExpiry(world, { '/a': deadline })
    })
  })
})

describe('a watcher sees an expiry', NO_TIMEOUT, () => {
  test.each(APIS)('with %s on %s, on every member and in the history', async (api, versions) => {
    await forAll(staticClusters(versions), async (world) => {
      const { index = 0 } = await world.apply({ put: { api, key: '/a', value: VALUE, ttl: 2 } })
      const expectDeletion = async (to: string, options = {}) => {
        const { output } = await world.apply({ watch: { api, key: '/a', to, ...options } })
        expect(output).toContain(api === 'v2' ? '"action":"expire"' : 'DELETE')
      }
      await world.advance('1s')

      await Promise.all(world.machines.map((to) => expectDeletion(to)))

      for (const to of world.machines) await expectDeletion(to, { 'wait-index': index + 1 })
    })
  })
})

describe('a v2 directory expires with its contents', NO_TIMEOUT, () => {
  test.each(V2_VERSIONS)('on %s, unless they expire first', async (versions) => {
    await forAll(staticClusters(versions), async (world) => {
      await putForm(world, '/dir', 'dir=true&ttl=4')
      const deadline = inSeconds(4)
      await put(world, 'v2', '/dir/none')
      await put(world, 'v2', '/dir/sub/long', 6)
      const short = await put(world, 'v2', '/dir/short', 2)

      await expectExpiry(world, {
        '/dir/short': short,
        '/dir/none': deadline,
        '/dir/sub/long': deadline,
      })

      // The TTL of a key has gone with its directory.
      await expectExpiry(world, {
        '/dir/sub/long': await put(world, 'v2', '/dir/sub/long'),
        '/later': await put(world, 'v2', '/later', 3),
      })
    })
  })

  test.each(['0.4', '3.4'])('after the latest TTL of the directory, on %s', async (versions) => {
    await forAll(singleMembers(versions), async (world) => {
      for (const dir of ['/renewed', '/deleted']) await putForm(world, dir, 'dir=true&ttl=2')
      await put(world, 'v2', '/renewed/a')
      await put(world, 'v2', '/deleted/a', 2)

      await world.apply({ delete: { api: 'v2', key: '/deleted', recursive: true } })
      await putForm(world, '/renewed', 'dir=true&ttl=4&prevExist=true')

      await expectExpiry(world, {
        '/renewed/a': inSeconds(4),
        '/deleted/a': await put(world, 'v2', '/deleted/a'),
      })
    })
  })

  test('but 3.5 cannot change that TTL', async () => {
    await forAll(singleMembers('3.5'), async (world) => {
      await putForm(world, '/dir', 'dir=true&ttl=2')
      const deadline = inSeconds(2)
      await put(world, 'v2', '/dir/a')

      const { output } = await world.apply({
        put: { api: 'v2', key: '/dir', dir: true, ttl: 4, 'prev-exist': true },
        'allow-failure': true,
      })

      expect(output).toContain('Not a file')
      await expectExpiry(world, { '/dir/a': deadline })
    })
  })
})

describe('the TTL of a v2 key runs on through failures', NO_TIMEOUT, () => {
  describe.each(V2_VERSIONS)('on %s', (versions) => {
    test('if the leader dies', async () => {
      await forAll(staticClusters(versions, { max: 5 }), async (world) => {
        const followers = followersOf(world)
        const deadline = await put(world, 'v2', '/a', 10)

        await world.apply({ crash: 'leader' })

        await expectExpiry(world, { '/a': deadline }, followers)
        await world.apply({ heal: true })
        await world.eventually({ store: { '/a': null }, on: world.machines })
        await world.eventually({ healthy: true })
      })
    })

    test.each([
      ['log', staticClusters(versions)],
      ['snapshot', clustersWithSnapshots(versions)],
    ])('if all members restart from their %s', async (_, scenarios) => {
      await forAll(scenarios, async (world) => {
        await putForm(world, '/dir', 'dir=true&ttl=22')
        const deadlines = { '/dir/a': inSeconds(22), '/a': await put(world, 'v2', '/a', 20) }
        await put(world, 'v2', '/dir/a')
        await put(world, 'v2', '/overdue', 5)
        await fillLog(world, 'v2')

        await world.apply({ crash: world.machines, duration: '3s' })

        await expectExpiry(world, deadlines)
        world.assert({ store: { '/overdue': null }, on: world.machines })
      })
    })

    test('if a member catches up from a snapshot', async () => {
      await forAll(clustersWithSnapshots(versions), async (world) => {
        await put(world, 'v2', '/removed', 15)
        await put(world, 'v2', '/overdue', 2)
        await world.advance('200ms')
        await world.apply({ crash: 'follower' })
        const deadlines = {
          '/a': await put(world, 'v2', '/a', 20),
          '/removed': await put(world, 'v2', '/removed'),
        }
        await fillLog(world, 'v2')

        await world.apply({ heal: true })
        await world.eventually({ event: { kind: 'raft.snapshot-sent' } })

        await expectExpiry(world, deadlines)
        world.assert({ store: { '/overdue': null }, on: world.machines })
      })
    })
  })
})
