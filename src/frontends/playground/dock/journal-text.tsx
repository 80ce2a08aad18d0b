import { playback } from '../state.ts'

/**
 * Truncates long hex IDs to eight characters, and appends the machine's name to a member ID. CSS
 * does both, so that copying still yields the original line.
 */
export function JournalText({ text }: { text: string }) {
  // etcd prints a 64-bit ID without its leading zeros.
  const parts = text.split(/\b([0-9a-f]{14,32})\b/)
  return (
    <>
      {parts.map((part, position) =>
        position % 2 === 0 ? (
          part
        ) : (
          <span
            class="id"
            key={`${position} ${part}`}
            data-machine={playback.value.memberMachines[part]}
          >
            <span>{part}</span>
          </span>
        ),
      )}
    </>
  )
}
