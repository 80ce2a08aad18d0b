// The Downgrade RPC. It only records the target version. The leader's version monitor then lowers
// the cluster version, and ends the downgrade once every member runs the target version.
//
// Source: etcd v3.6.14, etcdserver/version/version.go; v3.5.30, etcdserver/v3_server.go.

import type { System } from '../../../../sim/host/system.ts'
import type { RpcErrorName } from '../../../api/errors.ts'
import type { Message } from '../../../api/schema.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { shortVersion, toClusterVersion } from '../../apply/cluster-version.ts'
import type { Membership } from '../../apply/membership.ts'
import { profileOf } from '../../profile.ts'
import type { Continuation, V3Call } from '../../raft/continuation.ts'
import { proposeClusterRequest, registerRequest } from '../../raft/propose.ts'
import type { ApiMember } from '../state.ts'
import { startLinearizableRead } from './propose.ts'
import { failCall, sendRpcResponse } from './reply.ts'

const ACTION = { VALIDATE: 0, ENABLE: 1, CANCEL: 2 } as const

export function startDowngradeCall(
  server: ApiMember,
  call: V3Call,
  request: Message<'DowngradeRequest'>,
  system: System,
): void {
  const { action, version } = request
  if (action < ACTION.VALIDATE || action > ACTION.CANCEL) {
    failCall(server, call, { code: 2, text: 'etcdserver: unknown method' }, system)
  } else if (action !== ACTION.CANCEL && !/^\d+\.\d+(?:\.\d+)?$/.test(version)) {
    failCall(server, call, 'bad-downgrade-format', system)
  } else startLinearizableRead(server, call, { kind: 'check-downgrade', call, request }, system)
}

/** Validates the request against the current cluster version, and proposes it if it changes anything. */
export function checkDowngrade(
  server: ApiMember,
  { call, request }: Continuation<'check-downgrade'>,
  system: System,
): void {
  const { membership } = server
  const target = request.action === ACTION.CANCEL ? null : toClusterVersion(request.version)
  const { canDowngrade } = profileOf(system)
  const canCancel = membership.downgradeTarget !== null || canDowngrade
  const error =
    target === null ? (canCancel ? undefined : 'no-downgrade') : validateTarget(membership, target)
  if (error !== undefined) failCall(server, call, error, system)
  else if (request.action === ACTION.VALIDATE) sendDowngradeResponse(server, call, system)
  else {
    const context = { kind: 'v3', task: { kind: 'finish-downgrade', call } } as const
    const pending = { exchange: call.exchange, context, startedUs: system.monotonic() }
    if (canDowngrade) proposeClusterRequest(server, { kind: 'downgrade', target }, pending, system)
    else {
      // The request takes effect, but applying it yields no result, so the caller times out.
      const unawaited = { ...pending, exchange: 0, context: { kind: 'cluster-version' } } as const
      proposeClusterRequest(server, { kind: 'downgrade', target }, unawaited, system)
      registerRequest(server, pending, system)
    }
  }
}

/** A cluster can be downgraded only to the minor version below its own. */
function validateTarget(
  { version, downgradeTarget }: Membership,
  target: string,
): RpcErrorName | undefined {
  const [major, minor] = (version ?? '').split('.')
  if (target !== `${major}.${Number(minor) - 1}.0`) return 'bad-downgrade-target'
  return downgradeTarget === null ? undefined : 'downgrade-in-progress'
}

export function sendDowngradeResponse(server: ApiMember, call: V3Call, system: System): void {
  const cluster = server.membership.version ?? ''
  const version = profileOf(system).canDowngrade ? shortVersion(cluster) : cluster
  const header = { revision: server.backend.keys.revision }
  sendRpcResponse(server, call, typedMessage('DowngradeResponse', { header, version }), system)
}
