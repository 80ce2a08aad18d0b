import type { Action } from '../../../world/runtime/action.ts'
import type { FactsBuilder, Handler, MachineFact } from './builder.ts'
import type { ClientRequest, FailedCommand } from './facts.ts'
import { refuse, settle } from './observe-clients.ts'
import { SILENCE } from './rejected-requests.ts'

/** Notes who is asked by a command of etcdctl: its own events do not say it. */
export function noteCommand(
  builder: FactsBuilder,
  does: Action,
  { at, seq }: MachineFact,
): void {
  if (does.kind !== 'etcdctl' || does.id.startsWith('cure:')) return
  const { id, via, args } = does
  const given = args.find((arg) => arg.startsWith('--endpoints='))?.slice('--endpoints='.length)
  const endpoints = given?.split(',') ?? does.endpoints
  builder.typed.set(id, { at, seq, id, via, args, endpoints, output: '' })
}

/** Commands of one aim: where one succeeds, an earlier failure is forgotten. */
function aimOf({ args }: FailedCommand): string {
  const [verb = '', second = ''] = args.filter((arg) => !arg.startsWith('-'))
  if (/^(?:get|watch)$/.test(verb)) return 'read'
  return /^(?:member|lease|alarm)$/.test(verb) ? `${verb} ${second}` : verb
}

const peerUrlIn = ({ args }: FailedCommand): string =>
  args.find((arg) => arg.startsWith('--peer-urls='))?.slice('--peer-urls='.length) ?? ''

/** What becomes of commands of etcdctl, as far as it tells of trouble. */
export const observeCommand: { readonly 'etcdctl.exited': Handler<'etcdctl.exited'> } = {
  'etcdctl.exited': (builder, { id, code, output }, { at, seq }) => {
    const typed = builder.typed.get(id)
    if (typed === undefined) return
    builder.typed.delete(id)
    const aim = aimOf(typed)
    const [url = ''] = typed.endpoints
    const kept = builder.failedCommands.filter(
      (one) => aimOf(one) !== aim && !(aim === 'alarm disarm' && /space/.test(one.output)),
    )
    if (code === 0) {
      builder.failedCommands = kept
      const [verb, key = '', value = ''] = typed.args.filter((arg) => !arg.startsWith('-'))
      const path = `/${key.replace(/^\//, '')}`
      if (verb === 'put') {
        builder.written.set(`v3 ${path}`, value)
        builder.wroteAt = at
      }
      if (verb === 'get' && output === '' && builder.written.has(`v2 ${path}`)) {
        builder.failedCommands = [...kept, { ...typed, at, seq, output }]
      }
      // There is never more than one.
      if (aim === 'member promote') builder.learners.clear()
      if (aim === 'member remove') settle(builder, removingOf(typed, ''))
      if (aim !== 'member add') return
      settle(builder, addingOf(typed, ''))
      if (typed.args.includes('--learner')) builder.learners.add(peerUrlIn(typed))
      return
    }
    if (SILENCE.test(output)) builder.failures.push({ at, seq, id, url })
    if (/not enough started members|unhealthy cluster/.test(output)) {
      refuse(builder, aim === 'member remove' ? removingOf(typed, output) : addingOf(typed, output))
    } else builder.failedCommands = [...kept, { ...typed, at, seq, output: output.trim() }]
  },
}

/** The same wish, as the second version's API has it. */
const addingOf = (typed: FailedCommand, body: string): ClientRequest => {
  const { at, seq, id, via, endpoints } = typed
  const url = `${endpoints[0]}/v2/members`
  const sent = JSON.stringify({ peerURLs: [peerUrlIn(typed)] })
  return { at, seq, id, via, method: 'POST', url, sent, status: 500, failure: null, body }
}

const removingOf = (typed: FailedCommand, body: string): ClientRequest => {
  const { args, endpoints } = typed
  const url = `${endpoints[0]}/v2/members/${args.at(-1)}`
  return { ...addingOf(typed, body), method: 'DELETE', url, sent: '' }
}
