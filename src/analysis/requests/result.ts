import type { KeyResult } from '../../etcd/client/key-request.ts'
import type { ConnectionFailure, Headers } from '../../sim/network/http.ts'
import { hasSucceeded, type RequestOutcome, readOutput } from './outcome.ts'

/**
 * The result of a step that sends a request, such as `put`, `get`, `curl` or `etcdctl`.
 * It has the fields of `KeyResult` if it is a `put`, `get`, `delete` or `watch` that succeeded or
 * found no key. For `join`, `promote` and `remove-member`, `ok` says whether the change has taken
 * effect, and `output` why not.
 */
export interface RequestResult extends Partial<KeyResult> {
  /**
   * True after a 2xx status or exit code 0. Also true once a long-running command such as `lock`
   * has printed its first output.
   */
  readonly ok: boolean
  /** The response body, or the standard output and standard error of a command. */
  readonly output: string
  /** The HTTP status code. Null for a command, or if there was no response. */
  readonly status: number | null
  /** The HTTP response headers as name-value pairs. */
  readonly headers: Headers
  /** The exit code of a command. Null for an HTTP request, or if the command has not exited. */
  readonly exitCode: number | null
  /** Why an HTTP request got no response, such as `refused`. Otherwise null. */
  readonly failure: ConnectionFailure | null
}

/**
 * Converts the outcome of a request to the result that its step returns.
 * @param outcome Null if the request has not been sent, for example because there is no leader.
 */
export function toRequestResult(outcome: RequestOutcome | null): RequestResult {
  if (outcome === null)
    return { ok: false, output: '', status: null, headers: [], exitCode: null, failure: null }
  const { status, headers, exitCode, failure, result } = outcome
  const ok = hasSucceeded(outcome)
  return { ok, output: readOutput(outcome), status, headers, exitCode, failure, ...result }
}
