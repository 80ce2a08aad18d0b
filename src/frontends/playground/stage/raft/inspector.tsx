import type { ObservedMessage } from '../../../../world/raft-history.ts'
import { injectFault, seek } from '../../player/player.ts'
import { currentRun, cursor, formatTime, isInCourse, openDialog } from '../../state.ts'
import { inspectedMessage, messagesInFlight } from './state.ts'

export const describeMessage = ({ name, from, to }: ObservedMessage): string =>
  `${name} from ${from} to ${to}`

/** Pauses playback and opens the inspector. Has no effect without a message. */
export function inspect(message: ObservedMessage | undefined): void {
  if (message === undefined) return
  seek(cursor.value)
  inspectedMessage.value = message
  openDialog.value = 'message'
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

/** Shows the fields of a Raft message, and offers to drop it. */
export function MessageInspector() {
  const message = inspectedMessage.value
  if (message === null) return null
  const { from, to, nth, fields, entries, fate, sentAt, arrivesAt, isRetransmitted } = message
  const others = messagesInFlight.value.filter((other) => other !== message).slice(0, MAX_LISTED)
  const drop = (): void => {
    openDialog.value = null
    // Inject the fault 1 µs before the message arrives, because a fault takes effect at the start
    // of the next microsecond.
    void injectFault({ 'drop-message': { from, to, nth } }, arrivesAt - 1)
  }
  return (
    <div class="inspector">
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
      {others.length > 0 && <h3>Also in flight</h3>}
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

function Row({ name, value, note }: { name: string; value: unknown; note: string }) {
  return (
    <tr>
      <th scope="row">{name}</th>
      <td>{String(value)}</td>
      <td class="quiet">{note}</td>
    </tr>
  )
}
