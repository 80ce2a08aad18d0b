// Law of pictures, for the lanes of applications: at every moment, the bars agree with the world.
//
// The check samples the world while the test runs. It takes the keys and their leases from the store of
// the most advanced member, the owners of the leases from the applications, and cuts from the links.
//
// These are the exceptions, and docs/reference/playground.md lists the same ones:
// - A key counts for the host that was granted its lease, and for no host if no application was.
// - Only partitions make a host cut off.

import { setTimeout as sleep } from 'node:timers/promises'
import { Etcd3 } from 'etcd3'
import { expect, test } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { formatLeaseId } from '../../src/base/text/hex-id.ts'
import type { AppLane, Bar } from '../../src/frontends/playground/report/app-lanes.ts'
import type { World } from '../../src/frontends/testing/testing.ts'
import type { Step } from '../../src/index.ts'
import { playFailedTest } from '../frontends/playground/failed-test.ts'
import { propertyRuns } from '../support/long-suite.ts'

const HOSTS = ['alice', 'bob', 'carol']
const MEMBERS = ['m1', 'm2', 'm3']

/** Each host attaches a key to a lease in one of these ways. Only the oldest key of a queue is held. */
const PROTOCOLS = {
  mutex: { isQueue: false, keyOf: () => 'job' },
  registry: { isQueue: false, keyOf: (id: string) => `job/${id}` },
  queue: { isQueue: true, keyOf: (id: string) => `job/${id}` },
  'server-lock': { isQueue: true, keyOf: undefined },
}
type Protocol = (typeof PROTOCOLS)[keyof typeof PROTOCOLS]

interface Sample {
  readonly t: number
  readonly host: string
  readonly held: string | undefined
  readonly impairment: string | undefined
}

async function attach(world: World, etcd: Etcd3, { isQueue, keyOf }: Protocol, lease: string) {
  if (keyOf === undefined) {
    const body = JSON.stringify({ name: btoa('job'), lease })
    await fetch(`${world.endpoints[0]}/v3/lock/lock`, { method: 'POST', body })
    return
  }
  const key = keyOf(lease)
  await etcd.if(key, 'Create', '==', 0).then(etcd.put(key).lease(lease)).commit()
  await etcd
    .getAll()
    .prefix('job/')
    .sort('Create', 'Ascend')
    .limit(isQueue ? 1 : 100)
    .exec()
}

function drawFault(random: Random): Step {
  const host = random.pick(HOSTS)
  return random.pick<Step>([
    { pause: { machine: host, program: 'app' }, duration: '3s' },
    { isolate: host, duration: '3s' },
    { partition: [[host], ['m1']], duration: '2s' },
    { kill: { machine: host, program: 'app' } },
    { crash: random.pick(MEMBERS), duration: '1s' },
    { heal: true },
  ])
}

function sampleWorld(world: World, host: string, { isQueue }: Protocol, own: ReadonlySet<string>) {
  const { simulation } = world
  const [store] = simulation
    .members()
    .map(({ view }) => view)
    .sort((a, b) => b.appliedIndex - a.appliedIndex)
  const keys = (store?.storedState?.().keys ?? [])
    .flatMap(({ key, isLeased }) => (isLeased ? key : []))
    .sort((a, b) => (store?.creationOf?.(a) ?? 0) - (store?.creationOf?.(b) ?? 0))
    .slice(0, isQueue ? 1 : undefined)
    .filter((key) => own.has(store?.leaseOf?.(key) ?? ''))
  const { network, activeFaults } = simulation.world
  const numberOf = (name: string) => network.hosts.findIndex((one) => one.name === name)
  const isCut = (member: string) => network.links[numberOf(host)]?.[numberOf(member)]?.cut
  const isPaused = activeFaults.some(
    ({ action }) => action.kind === 'pause-program' && action.machine === host,
  )
  return {
    held: keys.join(', ') || undefined,
    impairment: isPaused ? 'paused' : MEMBERS.every(isCut) ? 'cut off' : undefined,
  }
}

async function playAndSample(name: keyof typeof PROTOCOLS, seed: number) {
  const protocol = PROTOCOLS[name]
  const random = new Random(`lanes ${name} ${seed}`)
  const leases = new Map(HOSTS.map((host) => [host, new Set<string>()]))
  const killed = new Set<string>()
  const samples: Sample[] = []
  const body = async (world: World) => {
    const main = async (host: string) => {
      killed.delete(host)
      const etcd = new Etcd3({ hosts: world.endpoints })
      for (;;) {
        const lease = etcd.lease(2).on('lost', () => undefined)
        try {
          const id = await lease.grant()
          leases.get(host)?.add(formatLeaseId(id))
          await attach(world, etcd, protocol, id)
          await sleep(700)
          await lease.revoke()
        } catch {
          lease.release()
        }
        await sleep(100 * HOSTS.indexOf(host))
      }
    }
    for (const host of HOSTS) world.start(host, () => main(host))
    for (let tick = 0; tick < 240; tick += 1) {
      await world.advance('37ms')
      for (const [host, own] of leases) {
        const sample = sampleWorld(world, host, protocol, own)
        samples.push({ t: world.simulation.now, host, ...sample, ...(killed.has(host) && KILLED) })
      }
      if (tick % 40 !== 10) continue
      const fault = drawFault(random)
      await world.apply({ ...fault, 'allow-failure': true })
      if (typeof fault.kill === 'object' && 'machine' in fault.kill)
        killed.add(String(fault.kill.machine))
    }
  }
  const { report } = await playFailedTest(`lanes-${name}-${seed}`, HOSTS, body, { seed })
  return { lanes: report.lanes, samples }
}

const KILLED = { impairment: 'killed' }

function findFalseBars(lanes: readonly AppLane[], samples: readonly Sample[]) {
  return samples.flatMap((sample) => {
    const { t, host } = sample
    const lane = lanes.find((one) => one.host === host)
    const labelOf = (bars: readonly Bar[] = []) =>
      bars.find(({ from, until }) => from <= t && t < until)?.label
    const drawn = { held: labelOf(lane?.held), impairment: labelOf(lane?.impairments) }
    const agrees = drawn.held === sample.held && drawn.impairment === sample.impairment
    return agrees ? [] : { ...sample, drawn }
  })
}

const CASES = Object.keys(PROTOCOLS).flatMap((name) =>
  Array.from(
    { length: propertyRuns(10) },
    (_, index) => [name as keyof typeof PROTOCOLS, index + 1] as const,
  ),
)

test.each(CASES)(
  'the lanes of a %s with seed %i agree with the world',
  async (name, seed) => {
    const { lanes, samples } = await playAndSample(name, seed)

    expect(findFalseBars(lanes, samples)).toEqual([])
    expect(samples.some(({ held }) => held !== undefined)).toBe(true)
    expect(findFalseBars([], samples)).not.toEqual([])
  },
  60_000,
)
