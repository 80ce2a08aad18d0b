import type { Intervention } from '../../../world/runtime/action.ts'
import type { Handler, Seen, Told } from './builder.ts'
import type { Asked, Complaint } from './facts.ts'
import { refuse, settle } from './observe-clients.ts'
import { SILENCE } from './rejected-requests.ts'

/** Notes who is asked by a command of etcdctl: its own events do not say it. */
export function noteCommand(seen: Seen, does: Intervention, { at, seq }: Told): void {
  if (does.kind !== 'etcdctl' || does.id.startsWith('cure:')) return
  const { id, via, args } = does
  const given = args.find((arg) => arg.startsWith('--endpoints='))?.slice('--endpoints='.length)
  const endpoints = given?.split(',') ?? does.endpoints
  seen.typed.set(id, { at, seq, id, via, args, endpoints, output: '' })
}

/** Commands of one aim: where one succeeds, an earlier failure is forgotten. */
function aimOf({ args }: Complaint): string {
  const [verb = '', second = ''] = args.filter((arg) => !arg.startsWith('-'))
  if (/^(?:get|watch)$/.test(verb)) return 'read'
  return /^(?:member|lease|alarm)$/.test(verb) ? `${verb} ${second}` : verb
}

const peerUrlIn = ({ args }: Complaint): string =>
  args.find((arg) => arg.startsWith('--peer-urls='))?.slice('--peer-urls='.length) ?? ''

/** What becomes of commands of etcdctl, as far as it tells of trouble. */
export const observeCommand: { readonly 'etcdctl.ended': Handler<'etcdctl.ended'> } = {
  'etcdctl.ended': (seen, { id, code, output }, { at, seq }) => {
    const typed = seen.typed.get(id)
    if (typed === undefined) return
    seen.typed.delete(id)
    const aim = aimOf(typed)
    const [url = ''] = typed.endpoints
    const kept = seen.complaints.filter(
      (one) => aimOf(one) !== aim && !(aim === 'alarm disarm' && /space/.test(one.output)),
    )
    if (code === 0) {
      seen.complaints = kept
      const [verb, key = '', value = ''] = typed.args.filter((arg) => !arg.startsWith('-'))
      const path = `/${key.replace(/^\//, '')}`
      if (verb === 'put') {
        seen.written.set(`v3 ${path}`, value)
        seen.wroteAt = at
      }
      if (verb === 'get' && output === '' && seen.written.has(`v2 ${path}`)) {
        seen.complaints = [...kept, { ...typed, at, seq, output }]
      }
      // There is never more than one.
      if (aim === 'member promote') seen.learners.clear()
      if (aim === 'member remove') settle(seen, removingOf(typed, ''))
      if (aim !== 'member add') return
      settle(seen, addingOf(typed, ''))
      if (typed.args.includes('--learner')) seen.learners.add(peerUrlIn(typed))
      return
    }
    if (SILENCE.test(output)) seen.failures.push({ at, seq, id, url })
    if (/not enough started members|unhealthy cluster/.test(output)) {
      refuse(seen, aim === 'member remove' ? removingOf(typed, output) : addingOf(typed, output))
    } else seen.complaints = [...kept, { ...typed, at, seq, output: output.trim() }]
  },
}

/** The same wish, as the second version's API has it. */
const addingOf = (typed: Complaint, body: string): Asked => {
  const { at, seq, id, via, endpoints } = typed
  const url = `${endpoints[0]}/v2/members`
  const sent = JSON.stringify({ peerURLs: [peerUrlIn(typed)] })
  return { at, seq, id, via, method: 'POST', url, sent, status: 500, failure: null, body }
}

const removingOf = (typed: Complaint, body: string): Asked => {
  const { args, endpoints } = typed
  const url = `${endpoints[0]}/v2/members/${args.at(-1)}`
  return { ...addingOf(typed, body), method: 'DELETE', url, sent: '' }
}
