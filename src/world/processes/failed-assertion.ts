// A failed assertion inside a simulated etcd is a defect of that etcd. It ends the process like a
// panic, so that the run has a verdict and a report, and can be shrunk.

import { AssertionError } from '../../base/assert.ts'
import { printFatalError } from '../../etcd/shared/emit.ts'
import type { System } from '../../sim/host/system.ts'
import { isEtcd } from './is-etcd.ts'
import type { Process } from './processes.ts'

/** Ends an etcd whose assertion has failed. Rethrows any other error. */
export function panicOnAssertion(thrown: unknown, { program }: Process, system: System): void {
  if (!(thrown instanceof AssertionError && isEtcd(program))) throw thrown
  printFatalError(system, `panic: etcdsim: ${thrown.summary}`, { assertion: thrown.summary })
  system.exit(2)
}
