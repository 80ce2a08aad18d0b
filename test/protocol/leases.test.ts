// How a lease of the v3 API ends, and what it survives. key-ttls.test.ts has the promises that it shares
// with the TTL of a v2 key.

import type { Step } from 'etcdsim'
import type { World } from 'etcdsim/testing'
import { describe, expect, test } from 'vitest'
import { forAll, NO_TIMEOUT } from './clusters.ts'
import {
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
  VALUE,
} from './expiry.ts'

const NOT_FOUND = 'requested lease not found'

/** A new leader adds this to every TTL, so that the clients have time to find it. */
const ELECTION_TIMEOUT_SECONDS = 1

/** Runs an etcdctl command that may fail, and returns its output. */
async function tryEtcdctl(world: World, run: string, to: string) {
  return (await world.apply({ etcdctl: { run, to }, 'allow-failure': true })).output
}

/** Hands the leadership to a member, and returns the new deadline of a lease with this TTL. */
async function moveLeader(world: World, machine: string, ttl: number) {
  await etcdctl(world, `move-leader $${machine}`)
  return inSeconds(ttl + ELECTION_TIMEOUT_SECONDS)
}

describe('the keys of a lease go together, and the lease with them', NO_TIMEOUT, () => {
  test.each(['expires', 'is revoked'])('if it %s', async (end) => {
    await forAll(staticClusters(LEASE_VERSIONS, { max: 5 }), async (world) => {
      const keys = ['/c', '/a', '/e']
      const { id } = await grant(world, 3, keys)
      const other = await grant(world, 60, ['/b'])
      await put(world, 'v3', '/d')
      const revisions = new Set<number>()
      world.on({ kind: 'kv.changed', operation: 'delete' }, ({ revision }) =>
        revisions.add(revision),
      )

      if (end === 'is revoked') await etcdctl(world, `lease revoke ${id}`, 'follower')
      else await world.advance('3500ms')
      await world.advance('200ms')

      expect(revisions.size).toBe(1)
      for (const to of world.machines) {
        expect(await tryEtcdctl(world, `lease keep-alive --once ${id}`, to)).toContain(NOT_FOUND)
        expect(await tryEtcdctl(world, `put /a ${VALUE} --lease=${id}`, to)).toContain(NOT_FOUND)
        expect(await tryEtcdctl(world, `lease revoke ${id}`, to)).toContain(NOT_FOUND)
        expect(await etcdctl(world, `lease timetolive ${id}`, to)).toContain('already expired')
        expect(await etcdctl(world, 'lease list', to)).toBe(`found 1 leases\n${other.id}\n`)
      }
      const store = { '/a': null, '/b': VALUE, '/c': null, '/d': VALUE, '/e': null }
      world.assert({ store, on: world.machines })
    })
  })

  test('also if it has no keys', async () => {
    await forAll(singleMembers(LEASE_VERSIONS), async (world) => {
      await grant(world, 2)

      await world.advance('2700ms')

      expect(await etcdctl(world, 'lease list')).toBe('found 0 leases\n')
    })
  })

  test('also with authentication', async () => {
    await forAll(singleMembers(LEASE_VERSIONS), async (world) => {
      const { deadline } = await grant(world, 3, ['/a'])

      await etcdctl(world, 'user add root:secret')
      await etcdctl(world, 'auth enable')

      await expectExpiry(world, { '/a': deadline })
    })
  })

  test('also if an alarm forbids writes', async () => {
    await forAll(singleMembers(LEASE_VERSIONS), async (world) => {
      const { deadline } = await grant(world, 3, ['/a'])

      const url = `${world.url('m1')}/v3/maintenance/alarm`
      const body = JSON.stringify({ action: 'ACTIVATE', alarm: 'NOSPACE', memberID: '1' })
      await world.apply({ curl: { url, method: 'POST', body } })

      await expectExpiry(world, { '/a': deadline })
    })
  })

  test('so that a new lease with its ID starts without them', async () => {
    await forAll(singleMembers(LEASE_VERSIONS), async (world) => {
      const grantSeven = (ttl: number) => {
        const body = JSON.stringify({ ID: 7, TTL: ttl })
        const curl = { url: `${world.url('m1')}/v3/lease/grant`, method: 'POST', body } as const
        return world.apply({ curl, 'allow-failure': true })
      }
      await grantSeven(2)
      const first = inSeconds(2)
      for (const key of ['/a', '/b']) await etcdctl(world, `put ${key} ${VALUE} --lease=7`)
      expect((await grantSeven(60)).output).toContain('lease already exists')
      await expectExpiry(world, { '/a': first })

      await grantSeven(3)
      const second = inSeconds(3)
      await etcdctl(world, `put /a ${VALUE} --lease=7`)

      await expectExpiry(world, { '/a': second, '/b': await put(world, 'v3', '/b') })
    })
  })
})

describe('an expired lease is revoked', NO_TIMEOUT, () => {
  /**
   * Lets the lease of /a expire while the leader tries to hand over to a dead member, which makes it
   * drop all proposals for an election timeout. Returns the members that still run.
   */
  async function loseRevocation(world: World) {
    const [dead = '', follower = ''] = followersOf(world)
    await world.apply({ crash: dead })
    await grant(world, 2, ['/a'])
    await world.advance('1750ms')
    await world.apply({
      etcdctl: { run: `move-leader $${dead}`, to: 'leader', timeout: '100ms' },
      'allow-failure': true,
    })
    await world.eventually({ event: { kind: 'lease.expired' } })
    return [world.leader ?? '', follower] as const
  }

  test('after the request timeout, if the first revocation is lost', async () => {
    await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
      const running = await loseRevocation(world)

      // The request timeout is 5 s and two election timeouts.
      await expectExpiry(world, { '/a': inSeconds(7) }, running)
    })
  })

  test('or after a new TTL, if its leader is then elected again', async () => {
    await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
      const [leader, follower] = await loseRevocation(world)
      await world.advance('1s')

      await moveLeader(world, follower, 2)
      const deadline = await moveLeader(world, leader, 2)

      await expectExpiry(world, { '/a': deadline }, [leader, follower])
    })
  })

  test.each(['leader', 'follower'])('although the %s gets a late keep-alive', async (to) => {
    await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
      const { id } = await grant(world, 2, ['/a'])
      await world.advance('1500ms')
      // Slow disks delay the revocation, and the leader stays.
      const machine = followersOf(world)
      await world.apply({ 'slow-disk': { machine, file: 'wal', by: '600ms' } })
      await world.eventually({ event: { kind: 'lease.expired' } })

      expect(await tryEtcdctl(world, `lease keep-alive --once ${id}`, to)).toContain(NOT_FOUND)

      await world.eventually({ store: { '/a': null }, on: world.machines }, { within: '2s' })
    })
  })

  test('and has a negative remaining time until then', async () => {
    await forAll(singleMembers(LEASE_VERSIONS), async (world) => {
      const { id } = await grant(world, 2, ['/a'])
      await world.apply({ 'slow-disk': { machine: 'm1', file: 'wal', by: '4s' } })
      await world.advance('4500ms')

      expect(await etcdctl(world, `lease timetolive ${id}`)).toContain('remaining(-2s)')

      await world.eventually({ store: { '/a': null }, on: 'm1' }, { within: '3s' })
    })
  })

  test('by the next leader, if the leader is cut off with the revocation', async () => {
    await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
      const followers = followersOf(world)
      await grant(world, 3, ['/a'])
      await world.advance('2800ms')

      await world.apply({ isolate: 'leader' })
      await world.eventually({ event: { kind: 'raft.became-leader' } })

      await expectExpiry(world, { '/a': inSeconds(3 + ELECTION_TIMEOUT_SECONDS) }, followers)
      await world.apply({ heal: true })
      await world.eventually({ store: { '/a': null }, on: world.machines })
    })
  })
})

describe('a lease and its keys survive a failure', NO_TIMEOUT, () => {
  const TTL = 20

  /** Grants leases, and returns a function that changes them in every way. */
  async function prepareLeases(world: World) {
    const kept = await grant(world, TTL, ['/kept', '/moved', '/detached', '/recreated'])
    const revoked = await grant(world, TTL, ['/revoked'])
    return async () => {
      const added = await grant(world, TTL + 2, ['/added', '/moved'])
      await etcdctl(world, `lease revoke ${revoked.id}`)
      await etcdctl(world, 'del /recreated')
      for (const key of ['/detached', '/recreated']) await put(world, 'v3', key)
      await fillLog(world, 'v3')
      return [kept.id, added.id]
    }
  }

  /** Lets a member lead, because only the leader counts down the leases, and checks what it knows. */
  async function expectLeases(world: World, machine: string, ids: readonly string[]) {
    await world.eventually({ healthy: true })
    if (world.leader === machine) await moveLeader(world, followersOf(world)[0] ?? '', TTL)
    const deadline = await moveLeader(world, machine, TTL)

    const list = await etcdctl(world, 'lease list', machine)
    expect(list).toBe(`found 2 leases\n${ids.join('\n')}\n`)
    world.assert({ store: { '/revoked': null }, on: world.members })
    await expectExpiry(world, {
      '/kept': deadline,
      '/added': deadline + 2000,
      '/moved': deadline + 2000,
      '/detached': Number.POSITIVE_INFINITY,
      '/recreated': Number.POSITIVE_INFINITY,
    })
  }

  test.each([
    ['log', staticClusters(LEASE_VERSIONS)],
    ['snapshot', clustersWithSnapshots(LEASE_VERSIONS)],
  ])('if all members lose power, and restart from their %s', async (_, scenarios) => {
    await forAll(scenarios, async (world) => {
      const changeLeases = await prepareLeases(world)
      const ids = await changeLeases()

      const crash = { machine: world.machines, disk: 'unsynced-lost' } as const
      await world.apply({ crash, duration: '30s' })

      await expectLeases(world, 'm1', ids)
    })
  })

  test('if a member catches up from a snapshot', async () => {
    await forAll(clustersWithSnapshots(LEASE_VERSIONS), async (world) => {
      const [machine = ''] = followersOf(world)
      const changeLeases = await prepareLeases(world)
      await world.advance('200ms')
      await world.apply({ crash: machine })
      const ids = await changeLeases()

      await world.apply({ heal: true })
      await world.eventually({ event: { kind: 'raft.snapshot-restored', machine } })

      await expectLeases(world, machine, ids)
    })
  })

  test('if a cluster is restored from a backup, even after the lease has expired', async () => {
    await forAll(singleMembers(LEASE_VERSIONS), async (world) => {
      const { deadline } = await grant(world, 3, ['/a'])
      await etcdctl(world, 'snapshot save backup.db')
      await expectExpiry(world, { '/a': deadline })
      const peerUrl = 'http://10.10.10.1:2380'
      const member = `--name=m1 --initial-advertise-peer-urls=${peerUrl} --initial-cluster=m1=${peerUrl}`
      const dataDir = '--data-dir=/var/lib/restored'

      await world.apply({
        etcdutl: { run: `snapshot restore backup.db ${dataDir} ${member}`, from: 'm1' },
      })
      await world.apply({ reboot: { machine: 'm1', flags: [dataDir] } })
      await world.eventually({ event: { kind: 'raft.became-leader' } })

      await expectExpiry(world, { '/a': inSeconds(3 + ELECTION_TIMEOUT_SECONDS) })
    })
  })

  test.each<[string, Step]>([
    ['dies', { crash: 'leader' }],
    ['shuts down', { stop: 'leader' }],
  ])('but the TTL starts again if the leader %s', async (_, fault) => {
    await forAll(staticClusters(LEASE_VERSIONS, { max: 5 }), async (world) => {
      const followers = followersOf(world)
      await grant(world, 4, ['/a'])
      await world.advance('3s')

      await world.apply(fault)
      await world.eventually({ event: { kind: 'raft.became-leader' } })

      await expectExpiry(world, { '/a': inSeconds(4 + ELECTION_TIMEOUT_SECONDS) }, followers)
      await world.apply({ heal: true })
      await world.eventually({ store: { '/a': null }, on: world.machines })
      await world.eventually({ healthy: true })
    })
  })

  test('but it starts again if a former leader returns, with extra time until a renewal', async () => {
    await forAll(staticClusters(LEASE_VERSIONS), async (world) => {
      const { leader } = world
      await grant(world, 3, ['/a'])
      const { id } = await grant(world, 3, ['/renewed'])
      await moveLeader(world, followersOf(world)[0] ?? '', 3)
      await world.advance('3700ms')

      const deadline = await moveLeader(world, leader ?? '', 3)
      await etcdctl(world, `lease keep-alive --once ${id}`, 'follower')

      await expectExpiry(world, { '/a': deadline, '/renewed': inSeconds(3) })
    })
  })

  describe('but with checkpoints, it starts from the last one since a renewal', () => {
    const withCheckpoints = (version: string, flag: string, size: number) =>
      staticClusters(version, { min: size, max: size, flags: [flag] }).map((scenario) => ({
        ...scenario,
        limits: { 'lease-checkpoint-seconds': 4 },
      }))

    /** Leaves two leases of 10 s, of which that of /a has a checkpoint with 6 s left. */
    async function awaitCheckpoint(world: World) {
      await grant(world, 10, ['/a'])
      const { id } = await grant(world, 10, ['/renewed'])
      await world.advance('6s')
      await etcdctl(world, `lease keep-alive --once ${id}`)
      await world.advance('500ms')
    }

    test('on a new leader of 3.5', async () => {
      await forAll(
        withCheckpoints('3.5', '--experimental-enable-lease-checkpoint', 3),
        async (world) => {
          await awaitCheckpoint(world)

          const deadline = await moveLeader(world, followersOf(world)[0] ?? '', 10)

          await expectExpiry(world, { '/a': deadline - 4000, '/renewed': deadline })
        },
      )
    })

    test('after a restart of 3.7', async () => {
      await forAll(
        withCheckpoints('3.7', '--feature-gates=LeaseCheckpoint=true', 1),
        async (world) => {
          await awaitCheckpoint(world)

          await world.apply({ reboot: 'm1' })
          await world.eventually({ event: { kind: 'raft.became-leader' } })

          const deadline = inSeconds(10 + ELECTION_TIMEOUT_SECONDS)
          await expectExpiry(world, { '/a': deadline - 4000, '/renewed': deadline })
        },
      )
    })
  })
})
