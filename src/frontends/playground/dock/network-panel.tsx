import { findPartitionBetween } from '../../../analysis/render/playback/partitions.ts'
import { linkFaultName } from '../added-step.ts'
import { injectFault, rerunWithSeed } from '../player/player.ts'
import { describeQuorum } from '../quorum.ts'
import { currentFrame, currentRun, playback } from '../state.ts'
import { MachineActions } from './actions-panel.tsx'

/** Column and row offsets for each arrow key. */
const MOVES: Readonly<Record<string, readonly [number, number]>> = {
  ArrowRight: [1, 0],
  ArrowLeft: [-1, 0],
  ArrowDown: [0, 1],
  ArrowUp: [0, -1],
}

/** Shows the reachability matrix. Clicking a cell partitions or heals that link. */
export function NetworkPanel() {
  const names = currentRun.value.machines.map(({ name }) => name)
  const seed = String((Number(currentRun.value.seed) % 1000 || 0) + 1)
  const { isolatedGroups } = currentFrame.value
  const remaining = names.filter((name) => !isolatedGroups.flat().includes(name))
  return (
    <>
      <p class="quiet">
        Click a dot to partition two machines, or a cross to end the fault that cuts the link.
        Shift-click drops only the packets from the row's machine to the column's.
      </p>
      <table class="reachability" onKeyDown={move}>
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
      <ul aria-live="polite" data-testid="quorum">
        {[remaining, ...isolatedGroups].map((group) => {
          const quorum = describeQuorum(playback.value, currentFrame.value, group)
          return (
            quorum && <li key={group.join()}>{`${quorum.voters.join(', ')}: ${quorum.text}`}</li>
          )
        })}
      </ul>
      <MachineActions />
      <p>
        <button type="button" class="link" onClick={() => rerunWithSeed(seed)}>
          Rerun with another seed
        </button>
      </p>
    </>
  )
}

interface LinkProps {
  readonly from: string
  readonly to: string
  /** Only the first link is a tab stop. The arrow keys reach the others. */
  readonly isFirst: boolean
}

function Link({ from, to, isFirst }: LinkProps) {
  const cut = findPartitionBetween(currentFrame.value.partitions, from, to)
  const as = linkFaultName(from, to)
  // A partition heals as a whole, and one without a name only together with all other faults.
  const healing =
    cut?.id === as
      ? `Heal the link between ${from} and ${to}`
      : cut?.id
        ? `Heal the partition "${cut.id}"`
        : 'End all faults'
  const label = cut === undefined ? `Partition ${from} from ${to}` : healing
  const press = ({ shiftKey }: MouseEvent): void => {
    if (cut !== undefined) void injectFault({ heal: cut.id ?? true })
    else if (shiftKey) void injectFault({ 'partition-oneway': { from, to }, as })
    else void injectFault({ partition: [[from], [to]], as })
  }
  return (
    <button
      type="button"
      tabIndex={isFirst ? 0 : -1}
      aria-label={label}
      title={label}
      onClick={press}
    >
      {cut === undefined ? '●' : '✕'}
    </button>
  )
}

/** Moves focus through the matrix, skipping the empty diagonal. */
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
