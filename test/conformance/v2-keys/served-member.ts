import { builtinPath } from '../../../src/harness/files/package.ts'
import { loadScenario } from '../../../src/node.ts'
import type { ServedWorld } from '../../real/served-world.ts'
import { WireCall } from '../../real/wire-call.ts'
import { buildHeaders, toByteString } from './member.ts'
import type { Request } from './sequence.ts'
import type { TargetMember, TargetOptions } from './target-member.ts'

/** The maximum wait for in-flight data on the loopback interface. */
const TIMEOUT_MS = 2000
const BOOT_MS = 5000

/** The built-in scenario that is served. */
export const SCENARIO_NAME = 'one-member'

/** A member of `etcdsim serve --speed manual`, accessed over real HTTP. */
export class ServedMember implements TargetMember {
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

  /** Resets the simulation. If flags are given, restarts the member with them on an empty disk. */
  static async reset(world: ServedWorld, { flags }: TargetOptions): Promise<ServedMember> {
    const member = new ServedMember(world)
    await member.control('reset', {})
    if (flags.length > 0) await member.startWith(flags)
    return member
  }

  async wait(us: number): Promise<void> {
    await this.control('advance', { by: `${us}us` })
  }

  async request(request: Request): Promise<WireCall> {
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
    this.calls.get(name)?.disconnect()
  }

  async settle(isComplete: () => boolean): Promise<void> {
    await this.wait(0)
    const deadline = Date.now() + TIMEOUT_MS
    while (!isComplete() && Date.now() < deadline)
      await new Promise((resolve) => setTimeout(resolve, 2))
  }

  private call(request: Request): WireCall {
    const { method, path, body } = request
    const wire = { method, path, headers: buildHeaders(request), body: toByteString(body) }
    return new WireCall(this.clientUrl, wire)
  }

  /** Sends a command to the control API and updates `nowUs` from the response. */
  private async control(command: string, body: object): Promise<void> {
    const url = `${this.world.control}/_sim/${command}`
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) })
    const text = await response.text()
    if (!response.ok) throw new Error(`${command} failed with status ${response.status}: ${text}`)
    const { date } = JSON.parse(text) as { readonly date: string }
    this.nowUs = Date.parse(date) * 1000
  }

  private async startWith(flags: readonly string[]): Promise<void> {
    const scenario = loadScenario(builtinPath(SCENARIO_NAME), SCENARIO_NAME)
    const [machine] = scenario.machines
    const first = scenario.steps
      .flatMap(({ actions }) => actions)
      .find(({ kind }) => kind === 'start')
    if (machine === undefined || first?.kind !== 'start')
      throw new Error(`Scenario ${SCENARIO_NAME} has no step that starts etcd.`)
    const ip = new URL(this.clientUrl).hostname
    const args = first.args.map((arg) => arg.replaceAll(machine.privateIpv4, ip))
    await this.control('faults', { crash: { machine: machine.name, disk: 'wiped' } })
    await this.control('faults', { boot: machine.name })
    await this.wait(BOOT_MS * 1000)
    await this.control('faults', { start: { machine: machine.name, flags: [...args, ...flags] } })
    await this.wait(BOOT_MS * 1000)
  }
}
