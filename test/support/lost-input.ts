// Injects a defect into every simulated etcd of the cluster: it never handles some of its inputs.

import { onTestFinished } from 'vitest'
import type { ProgramInput } from '../../src/sim/host/program.ts'
import { Core } from '../../src/world/core.ts'
import { isDiscoveryHost } from '../../src/world/host-roles.ts'

export interface LostInput {
  /** Each is the name of a timer, or another kind of input. */
  readonly input: string | readonly string[]
  /** Default: all. */
  readonly machines?: readonly string[]
  /** Default: 0. */
  readonly fromSeconds?: number
}

const nameOf = (input: ProgramInput): string => (input.kind === 'timer' ? input.timer : input.kind)

/** The defect lasts until the end of the current test. */
export function loseInput({ input: lost, machines, fromSeconds = 0 }: LostInput): void {
  const deliver = Core.prototype.deliverInput
  // Unlike `vi.spyOn`, this does not record the arguments of a million calls.
  Core.prototype.deliverInput = function (this: Core, id, input) {
    if ([lost].flat().includes(nameOf(input)) && this.now >= fromSeconds * 1e6) {
      const { name } = this.machine(this.processes.get(id)?.machine ?? 0)
      if (machines?.includes(name) ?? !isDiscoveryHost(name)) return
    }
    deliver.call(this, id, input)
  }
  onTestFinished(() => {
    Core.prototype.deliverInput = deliver
  })
}
