import type { ReadState, Ready, Role } from '../../../../src/etcd/raft/ready.ts'
import { describeSnapshot } from './configuration.ts'
import { describeEntries } from './entry.ts'
import { describeMessage } from './message.ts'

const ROLES: Readonly<Record<Role, string>> = {
  follower: 'StateFollower',
  candidate: 'StateCandidate',
  leader: 'StateLeader',
  'pre-candidate': 'StatePreCandidate',
}

/** Returns upstream's name for a role, such as `StateLeader`. */
export function roleName(role: Role): string {
  return ROLES[role]
}

/**
 * Formats the non-empty fields of a Ready, each ending in a newline, or returns `<empty Ready>`.
 *
 * Source: etcd-io/raft, util.go, DescribeReady.
 */
export function describeReady(ready: Ready): string {
  const parts = describeFields(ready)
  return parts === '' ? '<empty Ready>' : `Ready MustSync=${ready.mustSync}:\n${parts}`
}

function describeFields({ softState, hardState, snapshot, ...lists }: Ready): string {
  const vote = hardState === undefined || hardState.vote === 0 ? '' : ` Vote:${hardState.vote}`
  return [
    softState === undefined ? '' : `Lead:${softState.leader} State:${ROLES[softState.role]}\n`,
    hardState === undefined
      ? ''
      : `HardState Term:${hardState.term}${vote} Commit:${hardState.commit}\n`,
    describeReadStates(lists.readStates),
    section('Entries', describeEntries(lists.entries)),
    snapshot === undefined ? '' : `Snapshot ${describeSnapshot(snapshot)}\n`,
    section('CommittedEntries', describeEntries(lists.committedEntries)),
    section('Messages', lists.messages.map((message) => `${describeMessage(message)}\n`).join('')),
  ].join('')
}

function describeReadStates(states: readonly ReadState[]): string {
  if (states.length === 0) return ''
  const shown = states.map(({ index, token }) => {
    const bytes = [...token].map((byte) => byte.charCodeAt(0))
    return `{${index} [${bytes.join(' ')}]}`
  })
  return `ReadStates [${shown.join(' ')}]\n`
}

function section(title: string, lines: string): string {
  return lines === '' ? '' : `${title}:\n${lines}`
}
