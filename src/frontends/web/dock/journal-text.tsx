/**
 * Truncates long hex IDs to eight characters with CSS, so that copying still yields the full ID.
 */
export function JournalText({ text }: { text: string }) {
  const parts = text.split(/\b([0-9a-f]{16,32})\b/)
  return (
    <>
      {parts.map((part, position) =>
        position % 2 === 0 ? (
          part
        ) : (
          <span class="id" key={`${position} ${part}`}>
            <span>{part}</span>
          </span>
        ),
      )}
    </>
  )
}
