import type { System } from '../../../../sim/host/system.ts'
import { internalErrorMessage } from '../../../api/errors.ts'
import { sizeOfMessage } from '../../../api/size.ts'
import type { RpcResult, TypedMessage } from '../../../api/typed-message.ts'
import { formatProtoText, formatTxnRequest } from '../../apply/v3/request-stringer.ts'
import type { Continuation } from '../../raft/continuation.ts'
import { logSlowRequest, SLOW_APPLY_US } from '../../raft/slow-disk.ts'

/**
 * Logs a warning if a read was slow. The duration includes the waits for the ReadIndex and
 * for the database.
 * @param result The read's result, or an error message.
 * Source: etcd v3.4.23, etcdserver/util.go, warnOfExpensiveReadOnlyRangeRequest; recorded.
 */
export function warnIfSlowRead(
  task: Continuation<'range'> | Continuation<'read-transaction'>,
  result: RpcResult | string,
  system: System,
): void {
  const tookUs = system.monotonic() - task.sinceUs
  if (tookUs <= SLOW_APPLY_US) return
  const request =
    task.kind === 'range'
      ? formatProtoText('RangeRequest', task.request)
      : formatTxnRequest(task.request)
  logSlowRequest(
    { prefix: 'read-only range ', request, response: formatResult(result), tookUs },
    system,
  )
}

function formatResult(result: RpcResult | string): string {
  if (typeof result === 'string') return `error:${result}`
  if ('error' in result) return `error:${internalErrorMessage(result.error)}`
  const { name, fields } = result
  const size = `size:${sizeOfMessage(name, fields)}`
  if (name === 'RangeResponse') return `${formatCount(fields)} ${size}`
  const responses = fields.responses as readonly {
    readonly responseRange: TypedMessage['fields']
  }[]
  const counts = responses.map(({ responseRange }) => formatCount(responseRange))
  return `responses:<${counts.join(' ')}> ${size}`
}

const formatCount = ({ kvs }: TypedMessage['fields']): string =>
  `range_response_count:${(kvs as readonly unknown[]).length}`
