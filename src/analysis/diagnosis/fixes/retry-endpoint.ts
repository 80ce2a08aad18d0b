import { seconds } from '../../../base/time.ts'
import type { ClientRequest, RunFacts } from '../facts/facts.ts'
import { hostPortOf } from '../facts/members.ts'
import { type Fix, fixFromSequence } from './fix.ts'

export const FORM_HEADERS = [['Content-Type', 'application/x-www-form-urlencoded']] as const

const METHODS = ['GET', 'PUT', 'POST', 'DELETE'] as const

/** Builds a fix that sends a failed request again, to another client URL. */
export function retryAtEndpoint(
  facts: RunFacts,
  request: ClientRequest,
  clientUrl: string,
): readonly Fix[] {
  const { id, via, method, url, requestBody } = request
  const again = `fix:again-${id}`
  const command = facts.failedCommands.find((other) => other.id === id)
  if (command !== undefined) {
    const args = command.args.filter((arg) => !arg.startsWith('--endpoints='))
    const endpoints = [clientUrl]
    const action = { kind: 'etcdctl', id: again, from: via, args, input: '', endpoints } as const
    return [fixFromSequence([[{ ...action, limitUs: null }]])]
  }
  const known = METHODS.find((name) => name === method)
  if (known === undefined) return []
  const target = url.replace(hostPortOf(url), hostPortOf(clientUrl))
  const retry = {
    kind: 'request',
    id: again,
    from: via,
    url: target,
    headers: FORM_HEADERS,
  } as const
  return [
    fixFromSequence([
      [
        {
          ...retry,
          method: known,
          body: requestBody,
          redirects: 1,
          timeoutUs: seconds(5),
        },
      ],
    ]),
  ]
}
