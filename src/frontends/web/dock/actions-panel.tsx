import { type Fault, sayFault } from '../fault.ts'
import { breakNow } from '../player.ts'
import { isBusy, picture, reel } from '../state.ts'

/** All that can be done to the machines one by one, and to the rule that keeps one token for one cluster. */
export function Deeds() {
  const { machines, edition } = reel.value
  const fitting = (who: string): readonly Fault['does'][] =>
    picture.value.actors[who]?.word === 'off' ? ['on', 'new'] : ['off']
  const deeds: readonly Pick<Fault, 'does' | 'who'>[] = [
    ...machines.flatMap(({ name: who }) => fitting(who).map((does) => ({ does, who }))),
    ...(edition === '0.4' ? [{ does: 'silence', who: '' } as const] : []),
  ]
  return (
    <p class="faults">
      {deeds.map((deed) => (
        <button
          type="button"
          key={sayFault(deed)}
          disabled={isBusy.value}
          onClick={() => void breakNow(deed)}
        >
          {sayFault(deed)}
        </button>
      ))}
    </p>
  )
}
