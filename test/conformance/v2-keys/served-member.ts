import { loadScenario } from '../../../src/node.ts'
import type { ServedWorld } from '../../interop/served-world.ts'
import { WireCall } from '../../interop/wire-call.ts'
import { bytesOf, headersOf } from './member.ts'
import type { Request } from './sequence.ts'
import type { AskedMember, MemberNeeds } from './target-member.ts'

/** How long bytes that are on their way over the loopback may take. */
const TIMEOUT_MS = 2000
const BOOT_MS = 5000

/** The story whose member is asked. */
export const STORY = 'one-member'

/** The member of a served world in which time passes on wish, asked over HTTP. */
export class ServedMember implements AskedMember {
  readonly clientUrl: string
  readonly peerUrl: string
  nowUs = 0
  private readonly world: ServedWorld
  private readonly calls = new Map<string, WireCall>()

  private constructor(world: ServedWorld) {
    this.world = world
    const ip = world.machines[0]?.ip ?? ''
    this.clientUrl = `http://${ip}:2379`
    this.peerUrl = `http://${ip}:2380`
  }

  /** Lets the world begin anew; with flags of its own the member starts once more on an empty disk. */
  static async begin(world: ServedWorld, { flags }: MemberNeeds): Promise<ServedMember> {
    const member = new ServedMember(world)
    await member.steer('reset', {})
    if (flags.length > 0) await member.startWith(flags)
    return member
  }

  async wait(us: number): Promise<void> {
    await this.steer('advance', { ms: us / 1000 })
  }

  async ask(request: Request): Promise<WireCall> {
    const call = this.call(request)
    await call.until(() => call.end !== 'none')
    await this.wait(0)
    return call
  }

  async watch(name: string, request: Request): Promise<WireCall> {
    const call = this.call(request)
    this.calls.set(name, call)
    await call.until(() => call.head !== null || call.end !== 'none')
    return call
  }

  async cancel(name: string): Promise<void> {
    this.calls.get(name)?.hangUp()
  }

  async settle(isThere: () => boolean): Promise<void> {
    await this.wait(0)
    const timeout = Date.now() + TIMEOUT_MS
    while (!isThere() && Date.now() < timeout) await new Promise((go) => setTimeout(go, 2))
  }

  private call(request: Request): WireCall {
    const { method, path, body } = request
    const wire = { method, path, headers: headersOf(request), body: bytesOf(body) }
    return new WireCall(this.clientUrl, wire)
  }

  /** Asks the control port, and notes what time it is. */
  private async steer(order: string, body: object): Promise<void> {
    const url = `${this.world.control}/_sim/${order}`
    const answer = await fetch(url, { method: 'POST', body: JSON.stringify(body) })
    const text = await answer.text()
    if (!answer.ok) throw new Error(`${order} was answered ${answer.status}: ${text}`)
    const { date } = JSON.parse(text) as { readonly date: string }
    this.nowUs = Date.parse(date) * 1000
  }

  private async startWith(flags: readonly string[]): Promise<void> {
    const scenario = loadScenario(`scenarios/${STORY}.yaml`, STORY)
    const [machine] = scenario.machines
    const first = scenario.steps.flatMap(({ does }) => does).find(({ kind }) => kind === 'start')
    if (machine === undefined || first?.kind !== 'start')
      throw new Error(`${STORY} starts no etcd.`)
    const ip = new URL(this.clientUrl).hostname
    const args = first.args.map((word) => word.replaceAll(machine.privateIpv4, ip))
    await this.steer('faults', { crash: { machine: machine.name, disk: 'wiped' } })
    await this.steer('faults', { boot: machine.name })
    await this.wait(BOOT_MS * 1000)
    await this.steer('faults', { start: { machine: machine.name, args: [...args, ...flags] } })
    await this.wait(BOOT_MS * 1000)
  }
}
