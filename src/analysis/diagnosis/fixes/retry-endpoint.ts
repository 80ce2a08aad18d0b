import { seconds } from '../../../base/time.ts'
import type { Asked, Situation } from '../facts/facts.ts'
import { placeOf } from '../facts/members.ts'
import { type Cure, inTurn } from './fix.ts'

/** What a body like `value=1` is called. */
export const FORM = [['Content-Type', 'application/x-www-form-urlencoded']] as const

const METHODS = ['GET', 'PUT', 'POST', 'DELETE'] as const

/** Asks the same at another client URL; the trial looks for its answer. */
export function elsewhere(situation: Situation, asked: Asked, clientUrl: string): readonly Cure[] {
  const { id, via, method, url, sent } = asked
  const again = `cure:again-${id}`
  const typed = situation.complaints.find((one) => one.id === id)
  if (typed !== undefined) {
    const args = typed.args.filter((arg) => !arg.startsWith('--endpoints='))
    const endpoints = [clientUrl]
    const command = { kind: 'etcdctl', id: again, via, args, input: '', endpoints } as const
    return [inTurn([[{ ...command, limitUs: null }]])]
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
