import { cutBetween } from '../../../analysis/render/playback/partitions.ts'
import { nameOfLink } from '../fault.ts'
import { breakNow, playSeed } from '../player.ts'
import { hasVote, picture, reel, sayVotes } from '../state.ts'
import { Deeds } from './actions-panel.tsx'

/** By how many columns and rows the arrow keys move. */
const MOVES: Readonly<Record<string, readonly [number, number]>> = {
  ArrowRight: [1, 0],
  ArrowLeft: [-1, 0],
  ArrowDown: [0, 1],
  ArrowUp: [0, -1],
}

/** Who can reach whom; a press cuts a link, or heals it. */
export function Reach() {
  const names = reel.value.machines.map(({ name }) => name)
  const seed = String((Number(reel.value.seed) % 1000 || 0) + 1)
  const { islands } = picture.value
  const mainland = names.filter((name) => !islands.flat().includes(name))
  return (
    <>
      <p class="quiet">
        Press a dot to cut a link, a cross to heal it. With Shift, only what the row sends to the
        column is lost.
      </p>
      <table class="reach" onKeyDown={move}>
        <thead>
          <tr>
            <td />
            {names.map((name) => (
              <th scope="col" key={name}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {names.map((name) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              {names.map((other) => (
                <td key={other}>
                  {name !== other && (
                    <Link
                      from={name}
                      to={other}
                      isFirst={name === names[0] && other === names[1]}
                    />
                  )}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <ul aria-live="polite" data-testid="votes">
        {[mainland, ...islands].map((group) => {
          const voters = group.filter(hasVote).join(', ')
          return voters === '' ? null : <li key={voters}>{`${voters}: ${sayVotes(group)}`}</li>
        })}
      </ul>
      <Deeds />
      <p>
        <button type="button" class="link" onClick={() => playSeed(seed)}>
          Let chance decide anew
        </button>
      </p>
    </>
  )
}

interface LinkProps {
  readonly from: string
  readonly to: string
  /** The tab key stops at the first link only: from there the arrows lead on. */
  readonly isFirst: boolean
}

function Link({ from, to, isFirst }: LinkProps) {
  const cut = cutBetween(picture.value.cuts, from, to)
  const who = `${from}~${to}`
  const press = ({ shiftKey }: MouseEvent): void => {
    if (cut === undefined) void breakNow({ does: shiftKey ? 'way' : 'link', who })
    // Cuts of the story have other names, or none: only all of them can be healed.
    else if (cut.id === nameOfLink(who)) void breakNow({ does: 'mend', who })
    else void breakNow({ does: 'heal', who: '' })
  }
  return (
    <button
      type="button"
      tabIndex={isFirst ? 0 : -1}
      aria-label={
        cut === undefined
          ? `Cut ${from} and ${to} off from each other`
          : `${from} does not reach ${to}: heal it`
      }
      onClick={press}
    >
      {cut === undefined ? '●' : '✕'}
    </button>
  )
}

/** Moves the focus over the table; over the empty cell of a machine and itself it jumps. */
function move(event: KeyboardEvent): void {
  const by = MOVES[event.key]
  const { target, currentTarget } = event
  if (by === undefined || !(target instanceof Element) || !(currentTarget instanceof Element))
    return
  event.preventDefault()
  event.stopPropagation()
  const rows = [...currentTarget.querySelectorAll('tbody tr')].map((row) => [...row.children])
  const cell = target.closest('td')
  let y = rows.findIndex((row) => cell !== null && row.includes(cell))
  let x = cell === null ? 0 : (rows[y]?.indexOf(cell) ?? 0)
  let next: HTMLElement | null | undefined
  do {
    x += by[0]
    y += by[1]
    next = rows[y]?.[x]?.querySelector('button')
  } while (next === null && rows[y]?.[x] !== undefined)
  next?.focus()
}
