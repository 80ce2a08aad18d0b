import type { System } from '../../../../sim/host/system.ts'
import type { Result } from '../../../api/typed-message.ts'
import type { Asker } from '../../../auth/permission.ts'
import type { Replica } from '../state-machine.ts'
import type { OperationKind, Operations } from './internal-raft-request.ts'

/** What carries out one kind of operation on a member. */
export type Carrier<K extends OperationKind> = (
  replica: Replica,
  request: Operations[K],
  system: System,
  asker: Asker,
) => Result
