import type { System } from '../../../../sim/host/system.ts'
import type { RpcResult } from '../../../api/typed-message.ts'
import type { AuthInfo } from '../../../auth/permission.ts'
import type { Replica } from '../state-machine.ts'
import type { V3OperationKind, V3OperationRequests } from './internal-raft-request.ts'

/** Applies one kind of v3 operation to a member's state. */
export type Applier<K extends V3OperationKind> = (
  replica: Replica,
  request: V3OperationRequests[K],
  system: System,
  authInfo: AuthInfo,
) => RpcResult
