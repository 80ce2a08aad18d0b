import { seconds } from '../../../base/time.ts'
import type { ClientRequest, RunFacts } from '../facts/facts.ts'
import { placeOf } from '../facts/members.ts'
import { type Fix, inTurn } from './fix.ts'

/** What a body like `value=1` is called. */
export const FORM = [['Content-Type', 'application/x-www-form-urlencoded']] as const

const METHODS = ['GET', 'PUT', 'POST', 'DELETE'] as const

/** Asks the same at another client URL; the trial looks for its answer. */
export function elsewhere(
  facts: RunFacts,
  asked: ClientRequest,
  clientUrl: string,
): readonly Fix[] {
  const { id, via, method, url, sent } = asked
  const again = `cure:again-${id}`
  const typed = facts.failedCommands.find((one) => one.id === id)
  if (typed !== undefined) {
    const args = typed.args.filter((arg) => !arg.startsWith('--endpoints='))
    const endpoints = [clientUrl]
    const action = { kind: 'etcdctl', id: again, via, args, input: '', endpoints } as const
    return [inTurn([[{ ...action, limitUs: null }]])]
  }
  const known = METHODS.find((one) => one === method)
  if (known === undefined) return []
  const target = url.replace(placeOf(url), placeOf(clientUrl))
  const request = { kind: 'request', id: again, via, url: target, headers: FORM } as const
  return [
    inTurn([
      [
        {
          ...request,
          method: known,
          body: sent,
          redirects: 1,
          timeoutUs: seconds(5),
        },
      ],
    ]),
  ]
}
