import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { runSession, sortLines } from './etcdctl-session.ts'
import { RealMember } from './real-member.ts'
import { type ServedWorld, scenarioPath, serve } from './served-world.ts'

const TOKEN = '6a28e078895c5ec737174db2419bb2f3'
/** The IP prefix of both clusters, which run one after the other. */
const IP_PREFIX = '127.77.2'
/** etcd prints a random ID without its leading zeros. */
const IDS = /\b[0-9a-f]{10,16}\b/g

/** The observed behaviour of real members that share a discovery token of size 3. */
interface Observations {
  readonly health: string
  readonly proxied: string
  readonly endpoints: string
  readonly full: string
  readonly returned: string
}

const members: RealMember[] = []
const results = new Map<string, Observations>()

function start(number: number, discovery: string, ...flags: readonly string[]): RealMember {
  const identity = { name: `m${number}`, ip: `${IP_PREFIX}.${10 + number}` }
  const member = new RealMember({ ...identity, flags: [`--discovery=${discovery}`, ...flags] })
  members.push(member)
  return member
}

async function stopAll(): Promise<void> {
  await Promise.all(members.splice(0).map((member) => member.stop()))
}

/**
 * Bootstraps three members from a discovery URL, starts two more, then restarts the first without
 * its data directory.
 */
async function observeDiscovery(discovery: string): Promise<Observations> {
  const initialMembers = [1, 2, 3].map((number) => start(number, discovery))
  await Promise.all(initialMembers.map((member) => member.ready()))
  const [first, ...others] = initialMembers
  const { client = '' } = first ?? {}
  const health = await etcdctl(client, 'cluster-health')
  await etcdctl(client, 'set /colour green')

  const fourth = start(4, discovery)
  await fourth.process.waitForOutput('v2 proxy started listening on client requests', 'err')
  const proxied = await etcdctl(fourth.client, '--no-sync get /colour')
  const endpoints = await (await fetch(`${fourth.client}/v2/config/local/proxy`)).text()

  const full = await waitForFailure(start(5, discovery, '--discovery-fallback=exit'))
  await Promise.all([first, ...others].map((member) => member?.stop()))
  const returned = await waitForFailure(start(1, discovery))
  return {
    health,
    proxied,
    endpoints:
      endpoints
        .match(/http:[^"]*/g)
        ?.sort()
        .join() ?? '',
    full,
    returned,
  }

  async function waitForFailure(member: RealMember): Promise<string> {
    const { code, err } = await member.process.ended
    return `${discoveryLines(err, discovery)}\nexit code ${code}`
  }
}

/** Runs one `etcdctl` command. IDs are masked, because they depend on the discovery URL. */
async function etcdctl(client: string, line: string): Promise<string> {
  const output = await runSession({ clients: [client] }, [line])
  return sortLines(output.join('').replace(IDS, 'ID'))
}

/**
 * Extracts the discovery lines of a log, without timestamps, IDs and the address of the service.
 */
function discoveryLines(log: string, discovery: string): string {
  return log
    .replaceAll(discovery, 'DISCOVERY')
    .replaceAll(new URL(discovery).origin, 'SERVICE')
    .replace(/^\S+ \S+ /gm, '')
    .replace(IDS, 'ID')
    .replace(/\(\/[^)]*\/data\)/g, '(DATA)')
    .split('\n')
    .filter((line) => /discovery|etcdmain: (?!etcd Version|Git|Go |setting)/.test(line))
    .join('\n')
}

/** Starts a real etcd as a self-hosted discovery service. */
async function realRegistry(): Promise<RealMember> {
  const identity = { name: 'registry', ip: `${IP_PREFIX}.10` }
  const flags = [`--initial-cluster=registry=http://${identity.ip}:2380`]
  const registry = new RealMember({ ...identity, flags })
  await registry.ready()
  const body = new URLSearchParams({ value: '3' })
  const size = `${registry.client}/v2/keys/_etcd/registry/${TOKEN}/_config/size`
  await fetch(size, { method: 'PUT', body })
  return registry
}

afterEach(stopAll)

let world: ServedWorld | undefined
afterAll(() => world?.stop())

beforeAll(async () => {
  const registry = await realRegistry()
  try {
    results.set(
      'real',
      await observeDiscovery(`${registry.client}/v2/keys/_etcd/registry/${TOKEN}`),
    )
  } finally {
    await stopAll()
    await registry.stop()
  }
  world = await serve(scenarioPath('one-token.yaml'), '--at', '5s')
  try {
    results.set('simulated', await observeDiscovery(world.discovery ?? ''))
  } finally {
    await stopAll()
  }
})

test('three real members bootstrap a healthy cluster through the simulated discovery service', () => {
  expect(results.get('simulated')?.health).toBe(results.get('real')?.health)
  expect(results.get('simulated')?.health).toContain('cluster is healthy')
})

test('a fourth member falls back to proxy mode', () => {
  const { proxied, endpoints } = results.get('simulated') ?? {}

  expect(proxied).toContain('green\nexit code 0')
  expect(endpoints).toBe(results.get('real')?.endpoints)
})

test('a member with --discovery-fallback=exit gets the same error as from a real discovery service', () => {
  expect(results.get('simulated')?.full).toBe(results.get('real')?.full)
  expect(results.get('simulated')?.full).toContain('cluster is full')
})

test('a member that lost its data directory gets the same error as from a real discovery service', () => {
  expect(results.get('simulated')?.returned).toBe(results.get('real')?.returned)
  expect(results.get('simulated')?.returned).toContain('exit code 1')
})
