import { findCommitState, hasLog } from '../../../../analysis/render/playback/raft-logs.ts'
import { formatQuorumSize } from '../../../../base/majority.ts'
import type { ObservedMember, ObservedMessage } from '../../../../world/raft-history.ts'
import { injectFault, seek } from '../../player/player.ts'
import {
  currentFrame,
  currentRun,
  cursor,
  formatTime,
  isInCourse,
  openDialog,
} from '../../state.ts'
import { groups, inspected, members, messagesInFlight } from './state.ts'

export const describeMessage = ({ name, from, to }: ObservedMessage): string =>
  `${name} from ${from} to ${to}`

/** Pauses playback and opens the inspector on a message or a machine, if there is one. */
export function inspect(subject: ObservedMessage | string | undefined): void {
  if (subject === undefined) return
  seek(cursor.value)
  inspected.value = subject
  openDialog.value = 'inspector'
}

const FATES: Readonly<Record<ObservedMessage['fate'], string>> = {
  delivered: 'It arrives',
  dropped: 'It is dropped',
  partition: 'A partition stops its packet',
  blocked: 'A firewall stops its packet',
  'host-down': 'Its packet finds the receiver off',
  'buffer-full': 'Its packet finds the receiver paused, with a full buffer',
  lost: 'Its packet is lost',
}

/** Explanations of the message fields whose names are not self-explanatory. */
const MEANINGS: Readonly<Record<string, string>> = {
  term: 'the term of the sender, or of the election that it proposes',
  commit: "the leader's commit index",
  commitIndex: "the sender's commit index",
  logTerm: 'the term of the entry at that index',
  prevLogIndex: 'the entry before the new ones',
  rejectHint: 'where the logs may match, if rejected',
}

function explainField(field: string, { type, response }: ObservedMessage): string {
  if (field !== 'index' || type === 'other') return MEANINGS[field] ?? ''
  if (response !== null) return `the last entry that the sender has ${response}`
  return type === 'append' ? 'the entry before the new ones' : "the candidate's last entry"
}

/** The maximum number of log entries, and of other messages, that the inspector lists. */
const MAX_LISTED = 12

export function Inspector() {
  const subject = inspected.value
  const others = messagesInFlight.value.filter((other) => other !== subject).slice(0, MAX_LISTED)
  return (
    <div class="inspector">
      {typeof subject === 'string' ? (
        <MemberDetails name={subject} />
      ) : (
        <MessageDetails message={subject} />
      )}
      {others.length > 0 && <h3>Messages in flight</h3>}
      <ul>
        {others.map((other) => (
          <li key={`${other.from} ${other.to} ${other.arrivesAt} ${other.nth}`}>
            <button type="button" class="link" onClick={() => inspect(other)}>
              {describeMessage(other)}
            </button>
          </li>
        ))}
      </ul>
    </div>
  )
}

function MemberDetails({ name }: { name: string }) {
  const { actors, t } = currentFrame.value
  const member = members.value.get(name)
  const { ip } = currentRun.value.machines.find((machine) => machine.name === name) ?? {}
  return (
    <>
      <h2>
        {name}: {actors[name]?.status}
      </h2>
      <p class="quiet">
        {ip}, {member?.isRunning === false ? 'as it was when it stopped' : `at ${formatTime(t)}`}
      </p>
      <table>{hasLog(member) && <MemberRows name={name} member={member} />}</table>
    </>
  )
}

function MemberRows({ name, member }: { name: string; member: ObservedMember }) {
  const { term, votedFor, timer, commitIndex, voters, learners, log, overwritten } = member
  const cluster = groups.value.find(({ machines }) => machines.includes(name))?.machines ?? []
  const peers = cluster.flatMap((machine) => members.value.get(machine) ?? [])
  // Of two leaders, the one with the higher term has the current progress.
  const { match, next } =
    peers
      .filter((other) => other.isRunning && other !== member)
      .sort((a, b) => b.term - a.term)
      .flatMap(({ progress }) => progress)
      .find(({ machine }) => machine === name) ?? {}
  const list = [...voters.toSorted(), ...learners.map((learner) => `learner ${learner}`)]
  const entries = [
    ...overwritten,
    ...log.filter(({ kind }) => kind !== 'periodic').slice(-MAX_LISTED),
  ]
  return (
    <tbody>
      <Row name="term" value={term} note={votedFor && `voted for ${votedFor}`} />
      <Row name="quorum" value={formatQuorumSize(voters.length)} note={list.join(', ')} />
      {timer && <Row name="timeout" value={formatTime(timer.to)} note="of its election timer" />}
      <Row name="commit" value={commitIndex} note="the last entry that it knows to be committed" />
      <Row name="match" value={match} note="the last entry that the leader knows it to have" />
      <Row name="next" value={next} note="the next entry that the leader will send it" />
      {entries
        .sort((a, b) => b.index - a.index)
        .map((entry) => (
          <Row
            key={entry}
            name={`entry ${entry.index}`}
            value={`term ${entry.term}`}
            note={`${entry.command}, ${overwritten.includes(entry) ? 'overwritten' : findCommitState(member, entry.index, peers)}`}
          />
        ))}
    </tbody>
  )
}

/** Shows the fields of a Raft message, and offers to drop it. */
function MessageDetails({ message }: { message: ObservedMessage }) {
  const { from, to, nth, fields, entries, fate, sentAt, arrivesAt, isRetransmitted } = message
  const drop = (): void => {
    openDialog.value = null
    // Inject the fault 1 µs before the message arrives, because a fault takes effect at the start
    // of the next microsecond.
    void injectFault({ 'drop-message': { from, to, nth } }, arrivesAt - 1)
  }
  return (
    <>
      <h2 aria-live="polite">{describeMessage(message)}</h2>
      <p class="quiet">
        {isRetransmitted
          ? `Retransmitted by TCP. ${FATES[fate]} at ${formatTime(arrivesAt)}.`
          : `Sent at ${formatTime(sentAt)}. ${FATES[fate]} ${(arrivesAt - sentAt) / 1000} ms later.`}
      </p>
      <table>
        <tbody>
          {Object.entries(fields).map(([field, value]) => (
            <Row key={field} name={field} value={value} note={explainField(field, message)} />
          ))}
          {entries.slice(-MAX_LISTED).map(({ index, term, command }) => (
            <Row
              key={`${index} ${command}`}
              name={index === 0 ? 'entry' : `entry ${index}`}
              value={index === 0 ? '' : `term ${term}`}
              note={command}
            />
          ))}
        </tbody>
      </table>
      {entries.length > MAX_LISTED && (
        <p class="quiet">{entries.length - MAX_LISTED} earlier entries are not listed.</p>
      )}
      {fate === 'delivered' && currentRun.value.canRerun && !isInCourse.value && (
        <button type="button" class="boot" onClick={drop}>
          Drop this message
        </button>
      )}
    </>
  )
}

function Row({ name, value, note }: { name: string; value: unknown; note: string }) {
  if (value === undefined) return null
  return (
    <tr>
      <th scope="row">{name}</th>
      <td>{String(value)}</td>
      <td class="quiet">{note}</td>
    </tr>
  )
}
