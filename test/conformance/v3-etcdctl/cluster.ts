import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import type { Scenario } from '../../../src/index.ts'
import { createDefaultScenario } from '../../../src/interop/serve/default-scenario.ts'
import { type ServedWorld, serve } from '../../real/served-world.ts'

/** The first three octets of the members' IP addresses. */
const IP_PREFIX = '127.77.9'
/**
 * At this time the members have elected a leader but have been connected for less than five
 * seconds.
 */
const START_TIME = '3s'
const SETTLE_TIMEOUT_MS = 20_000

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** The fields used from a JSON gateway response. An error response has no header. */
interface GatewayResponse {
  readonly header?: { readonly cluster_id: string; readonly member_id: string }
  readonly leader?: string
  readonly members?: readonly { readonly ID: string; readonly name: string }[]
}

/** The recorded members were plain processes: once stopped, nothing restarted them. */
function withoutSystemd(scenario: Scenario): Scenario {
  return {
    ...scenario,
    machines: scenario.machines.map(({ etcd: _, ...machine }) => ({
      ...machine,
      bare: true,
      bootAt: null,
    })),
    steps: scenario.machines.map(({ name, etcd }) => ({
      at: 0,
      actions: [{ kind: 'start', machine: name, program: 'etcd', env: {}, args: etcd?.args ?? [] }],
    })),
  }
}

/** A simulated three-member cluster that listens on real ports. */
export class Cluster {
  readonly net = IP_PREFIX
  /** The working directory for etcdctl. */
  readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-etcdctl-'))
  private readonly world: ServedWorld
  private readonly scenario: Scenario
  private running = new Set<string>()

  private constructor(world: ServedWorld, scenario: Scenario) {
    this.world = world
    this.scenario = scenario
  }

  /** Starts `etcdsim serve` with additional etcd flags. */
  static async serve(flags: readonly string[]): Promise<Cluster> {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-scenario-'))
    const scenario = withoutSystemd(createDefaultScenario('3.4', flags))
    const file = join(folder, 'scenario.yaml')
    writeFileSync(file, serializeScenario(scenario).yaml)
    try {
      return new Cluster(await serve(file, '--ip-prefix', IP_PREFIX, '--at', START_TIME), scenario)
    } finally {
      rmSync(folder, { recursive: true })
    }
  }

  /** Resets the simulation and waits until all members are healthy and m1 is the leader. */
  async reset(): Promise<void> {
    rmSync(this.folder, { recursive: true, force: true })
    mkdirSync(this.folder)
    await this.control('reset', {})
    this.running = new Set(['m1', 'm2', 'm3'])
    await this.settle()
    await this.moveLeaderToM1()
  }

  /** Stops the server and removes the working directory. */
  async end(): Promise<void> {
    await this.world.stop()
    rmSync(this.folder, { recursive: true, force: true })
  }

  addressOf(member: string): string {
    return `${IP_PREFIX}.1${member.slice(1)}:2379`
  }

  /** Maps the hex IDs of the members and the cluster to their placeholder names. */
  async names(): Promise<ReadonlyMap<string, string>> {
    const { header, members = [] } = await this.request('m1', 'cluster/member/list')
    const hexadecimal = (id = '0'): string => BigInt(id).toString(16)
    return new Map([
      [hexadecimal(header?.cluster_id), 'cluster'] as const,
      ...members.map(({ ID, name }) => [hexadecimal(ID), name] as const),
    ])
  }

  async stop(member: string): Promise<void> {
    await this.control('faults', { kill: { machine: member, signal: 'SIGTERM' } })
    this.running.delete(member)
    await pause(2500)
  }

  async start(member: string): Promise<void> {
    const first = this.scenario.steps
      .flatMap(({ actions }) => actions)
      .find((action) => action.kind === 'start' && action.machine === member)
    const args = first?.kind === 'start' ? first.args : []
    const moved = args.map((arg) => arg.replaceAll('10.10.10.', `${IP_PREFIX}.1`))
    await this.control('faults', { start: { machine: member, flags: moved } })
    this.running.add(member)
  }

  /** Waits until every running member serves a linearizable read. */
  async settle(): Promise<void> {
    const deadline = Date.now() + SETTLE_TIMEOUT_MS
    for (const member of this.running) {
      while ((await this.isDown(member)) && Date.now() < deadline) await pause(100)
    }
  }

  private async isDown(member: string): Promise<boolean> {
    const response = await this.request(member, 'kv/range', { key: 'YQ==' }).catch(() => undefined)
    return response?.header === undefined
  }

  private async moveLeaderToM1(): Promise<void> {
    const { header, leader } = await this.request('m1', 'maintenance/status')
    if (leader === header?.member_id) return
    for (const member of ['m2', 'm3']) {
      const body = { targetID: header?.member_id }
      await this.request(member, 'maintenance/transfer-leadership', body)
    }
    await this.settle()
  }

  private async request(member: string, path: string, body: object = {}): Promise<GatewayResponse> {
    const url = `http://${this.addressOf(member)}/v3/${path}`
    const signal = AbortSignal.timeout(2000)
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(body), signal })
    return (await response.json()) as GatewayResponse
  }

  private async control(command: 'faults' | 'reset', body: object): Promise<void> {
    const url = `${this.world.control}/_sim/${command}`
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) })
    if (!response.ok) throw new Error(await response.text())
  }
}
