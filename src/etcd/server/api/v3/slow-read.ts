import { goDuration } from '../../../../base/go/duration.ts'
import { goQuote } from '../../../../base/go/quote.ts'
import { ms } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import { innerText } from '../../../api/errors.ts'
import { sizeOfMessage } from '../../../api/size.ts'
import type { Result, Written } from '../../../api/typed-message.ts'
import { fieldsText, txnText } from '../../apply/v3/request-stringer.ts'
import { say } from '../../logger.ts'
import type { Task } from '../../raft/continuation.ts'

/** Source: etcd v3.4.23, etcdserver/server.go, warnApplyDuration. */
const LONG_US = ms(100)

/**
 * Says that a read has taken long, the time counted in which it waited for the leader.
 *
 * @param result Its answer, or why there is none.
 *
 * Source: etcd v3.4.23, etcdserver/util.go, warnOfExpensiveReadOnlyRangeRequest; recorded.
 */
export function saySlowRead(
  task: Task<'range'> | Task<'read-transaction'>,
  result: Result | string,
  system: System,
): void {
  const tookUs = system.monotonic() - task.sinceUs
  if (tookUs <= LONG_US) return
  const asked =
    task.kind === 'range' ? fieldsText('RangeRequest', task.request) : txnText(task.request)
  const what = `read-only range request ${goQuote(asked)} with result ${goQuote(resultText(result))}`
  say(system, 'W', 'etcdserver', `${what} took too long (${goDuration(tookUs)}) to execute`)
}

function resultText(result: Result | string): string {
  if (typeof result === 'string') return `error:${result}`
  if ('refused' in result) return `error:${innerText(result.refused)}`
  const { name, fields } = result
  const size = `size:${sizeOfMessage(name, fields)}`
  if (name === 'RangeResponse') return `${countText(fields)} ${size}`
  const responses = fields.responses as readonly { readonly responseRange: Written['fields'] }[]
  const counts = responses.map(({ responseRange }) => countText(responseRange))
  return `responses:<${counts.join(' ')}> ${size}`
}

const countText = ({ kvs }: Written['fields']): string =>
  `range_response_count:${(kvs as readonly unknown[]).length}`
