import { formatNameList } from '../../../../base/text/name-list.ts'
import { inTurn, startAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** A fault of the network keeps somebody from everybody else. */
export const partitioned: DiagnosisRule = {
  names: ['partitioned'],
  detect: (facts, symptoms) =>
    endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      // Whoever is cut off from the discovery service alone has a trouble of its own name.
      const faults = [...facts.cut].filter(
        ([pair]) => pair.split('>').includes(machine) && !pair.includes('discovery'),
      )
      const [first] = faults.map(([, fact]) => fact).sort((a, b) => a.at - b.at)
      if (first === undefined) return []
      const others = new Set(faults.flatMap(([pair]) => pair.split('>')))
      others.delete(machine)
      return [
        {
          name: 'partitioned',
          machine,
          ...first,
          sentence: `${machine} has been cut off from ${formatNameList([...others])} since ${formatTime(first.at)}.`,
          remedy: `Mend the network between them, then start the etcd of ${machine} again. A unit does so by itself.`,
          explains: on(symptoms, machine),
          fixes: [inTurn([[{ kind: 'heal' }], start.byHand === null ? [] : [startAgain(start)]])],
        },
      ]
    }),
}
