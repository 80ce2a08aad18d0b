import { hostOf, isLoopback, mainClusterId, membersOf, runningOn } from '../../facts/members.ts'
import { inTurn, startAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'

/** 0.4: the list has this address under another name. */
export const newName: DiagnosisRule = {
  names: ['new-name'],
  detect: (facts, symptoms) =>
    endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const { config, at, seq } = start
      const holder = membersOf(facts, mainClusterId(facts)).find(
        ({ url, id }) => config.peerUrls.includes(url) && id !== config.name,
      )
      if (facts.edition !== '0.4' || holder === undefined || isLoopback(holder.url)) return []
      // With the address of another machine it is nobody's old member.
      if (facts.addresses.get(machine)?.includes(hostOf(holder.url)) !== true) return []
      // Beside the holder itself it is a second etcd, and not the old one with a new name.
      if (runningOn(facts, machine)?.id === holder.id) return []
      return [
        {
          name: 'new-name',
          machine,
          at,
          seq,
          sentence: `${machine} comes as "${config.name}", and the list has its address under the name "${holder.id}": it is not let in.`,
          remedyParams: [holder.id],
          remedy: `Start it under its old name, or take the old one off the list first ("curl -L -X DELETE http://LEADER:7001/v2/admin/machines/${holder.id}").`,
          explains: on(symptoms, machine),
          isProven: true,
          fixes: [inTurn([[startAgain(start, { name: holder.id })]])],
        },
      ]
    }),
}
