import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { threeMembers } from '../../../src/frontends/gateway/default-scenario.ts'
import { type Scenario, serializeScenario } from '../../../src/index.ts'
import { type ServedWorld, serve } from '../../interop/served-world.ts'

/** First three numbers of the members' addresses. */
const NET = '127.77.9'
/** The members have elected a leader, and have known each other for less than five seconds. */
const BEGINS = '3s'
const SETTLING_MS = 20_000

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** What is read of a member's answers; without a header it has answered by an error. */
interface Told {
  readonly header?: { readonly cluster_id: string; readonly member_id: string }
  readonly leader?: string
  readonly members?: readonly { readonly ID: string; readonly name: string }[]
}

/** Three members behind real ports. */
export class Cluster {
  readonly net = NET
  /** Working directory of its clients. */
  readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-etcdctl-'))
  private readonly world: ServedWorld
  private readonly story: Scenario
  private running = new Set<string>()

  private constructor(world: ServedWorld, story: Scenario) {
    this.world = world
    this.story = story
  }

  /** Serves members with further flags. */
  static async serve(flags: readonly string[]): Promise<Cluster> {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-story-'))
    const story = threeMembers(flags)
    const file = join(folder, 'story.yaml')
    writeFileSync(file, serializeScenario(story).yaml)
    try {
      return new Cluster(await serve(file, '--base', NET, '--at', BEGINS), story)
    } finally {
      rmSync(folder, { recursive: true })
    }
  }

  /** Lets the members begin anew; all answer then, and m1 leads. */
  async refresh(): Promise<void> {
    rmSync(this.folder, { recursive: true, force: true })
    mkdirSync(this.folder)
    await this.steer('reset', {})
    this.running = new Set(['m1', 'm2', 'm3'])
    await this.settle()
    await this.letLead()
  }

  /** Ends everything. */
  async end(): Promise<void> {
    await this.world.stop()
    rmSync(this.folder, { recursive: true, force: true })
  }

  addressOf(member: string): string {
    return `${NET}.1${member.slice(1)}:2379`
  }

  /** Names of the members and of their cluster by their ids. */
  async names(): Promise<ReadonlyMap<string, string>> {
    const { header, members = [] } = await this.ask('m1', 'cluster/member/list')
    const hexadecimal = (id = '0'): string => BigInt(id).toString(16)
    return new Map([
      [hexadecimal(header?.cluster_id), 'cluster'] as const,
      ...members.map(({ ID, name }) => [hexadecimal(ID), name] as const),
    ])
  }

  async stop(member: string): Promise<void> {
    await this.steer('faults', { kill: { machine: member, signal: 'SIGTERM' } })
    this.running.delete(member)
    await pause(2500)
  }

  async start(member: string): Promise<void> {
    const first = this.story.steps
      .flatMap(({ does }) => does)
      .find((does) => does.kind === 'start' && does.machine === member)
    const args = first?.kind === 'start' ? first.args : []
    const moved = args.map((word) => word.replaceAll('10.10.10.', `${NET}.1`))
    await this.steer('faults', { start: { machine: member, args: moved } })
    this.running.add(member)
  }

  /** Resolves once every running member answers a read that needs a quorum. */
  async settle(): Promise<void> {
    const until = Date.now() + SETTLING_MS
    for (const member of this.running) {
      while ((await this.isDown(member)) && Date.now() < until) await pause(100)
    }
  }

  private async isDown(member: string): Promise<boolean> {
    const answer = await this.ask(member, 'kv/range', { key: 'YQ==' }).catch(() => undefined)
    return answer?.header === undefined
  }

  private async letLead(): Promise<void> {
    const { header, leader } = await this.ask('m1', 'maintenance/status')
    if (leader === header?.member_id) return
    for (const member of ['m2', 'm3']) {
      const body = { targetID: header?.member_id }
      await this.ask(member, 'maintenance/transfer-leadership', body)
    }
    await this.settle()
  }

  private async ask(member: string, path: string, body: object = {}): Promise<Told> {
    const url = `http://${this.addressOf(member)}/v3/${path}`
    const signal = AbortSignal.timeout(2000)
    const answer = await fetch(url, { method: 'POST', body: JSON.stringify(body), signal })
    return (await answer.json()) as Told
  }

  private async steer(order: 'faults' | 'reset', body: object): Promise<void> {
    const url = `${this.world.control}/_sim/${order}`
    const answer = await fetch(url, { method: 'POST', body: JSON.stringify(body) })
    if (!answer.ok) throw new Error(await answer.text())
  }
}
