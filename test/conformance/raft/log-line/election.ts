import { hex, messageTypeName } from '../format/message.ts'
import { roleName } from '../format/ready.ts'
import { debug, type Formatters, formatLastEntry, info, type RaftEventOf, warn } from './line.ts'

type Kind =
  | 'hup-ignored-by-leader'
  | 'unpromotable'
  | 'campaign-blocked'
  | 'starting-election'
  | 'vote-requested'
  | 'vote-ignored-in-lease'
  | 'vote-granted'
  | 'vote-rejected'
  | 'vote-received'
  | 'votes-counted'
  | 'higher-term'
  | 'lower-term-ignored'
  | 'quorum-inactive'
  | 'timeout-now-ignored'

export const ELECTION_LINES: Formatters<Kind> = {
  'hup-ignored-by-leader': ({ node }) =>
    debug(`${hex(node)} ignoring MsgHup because already leader`),
  unpromotable: ({ node }) => warn(`${hex(node)} is unpromotable and can not campaign`),
  'campaign-blocked': ({ node, term }) =>
    warn(
      `${hex(node)} cannot campaign at term ${term} since there are still pending configuration ` +
        'changes to apply',
    ),
  'starting-election': ({ node, term }) =>
    info(`${hex(node)} is starting a new election at term ${term}`),
  'vote-requested': ({ node, request, last, to, term }) =>
    info(
      `${hex(node)} ${formatLastEntry(last)} sent ${messageTypeName(request)} request to ${hex(to)} ` +
        `at term ${term}`,
    ),
  'vote-ignored-in-lease': (event) =>
    info(
      `${formatVote(event, 'ignored', 'from')}: lease is not expired ` +
        `(remaining ticks: ${event.remainingTicks})`,
    ),
  'vote-granted': (event) => info(formatVote(event, 'cast', 'for')),
  'vote-rejected': (event) => info(formatVote(event, 'rejected', 'from')),
  'vote-received': ({ node, response, from, isRejected, term }) =>
    info(
      `${hex(node)} received ${messageTypeName(response)}${isRejected ? ' rejection' : ''} ` +
        `from ${hex(from)} at term ${term}`,
    ),
  'votes-counted': ({ node, response, granted, rejected }) =>
    info(
      `${hex(node)} has received ${granted} ${messageTypeName(response)} votes ` +
        `and ${rejected} vote rejections`,
    ),
  'higher-term': (event) => info(formatTermMismatch(event, 'received', 'higher')),
  'lower-term-ignored': (event) => info(formatTermMismatch(event, 'ignored', 'lower')),
  'quorum-inactive': ({ node }) =>
    warn(`${hex(node)} stepped down to follower since quorum is not active`),
  'timeout-now-ignored': ({ node, term, role, from }) =>
    debug(
      `${hex(node)} [term ${term} state ${roleName(role)}] ignored MsgTimeoutNow from ${hex(from)}`,
    ),
}

function formatVote(
  event: RaftEventOf<'vote-ignored-in-lease' | 'vote-granted' | 'vote-rejected'>,
  verb: string,
  preposition: string,
): string {
  const { node, term, message, last, vote } = event
  const candidateLast = { term: message.logTerm, index: message.index }
  return (
    `${hex(node)} ${formatLastEntry(last, vote)} ${verb} ${messageTypeName(message.kind)} ${preposition} ` +
    `${hex(message.from)} ${formatLastEntry(candidateLast)} at term ${term}`
  )
}

function formatTermMismatch(
  { node, term, message }: RaftEventOf<'higher-term' | 'lower-term-ignored'>,
  verb: string,
  comparison: string,
): string {
  return (
    `${hex(node)} [term: ${term}] ${verb} a ${messageTypeName(message.kind)} message ` +
    `with ${comparison} term from ${hex(message.from)} [term: ${message.term}]`
  )
}
