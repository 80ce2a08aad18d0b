import { formatNameList } from '../../../../base/text/name-list.ts'
import { joinInTurn } from '../../fixes/sequential-join.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** One member struck the others off while they lived. */
export const forceNewCluster: DiagnosisRule = {
  names: ['force-new-cluster-single', 'force-new-cluster-split'],
  detect: (facts, symptoms) =>
    facts.starts.flatMap((start): readonly Finding[] => {
      const { machine, at, seq, config, clusterId } = start
      if (!config.traits.includes('forced')) return []
      const struck = [...(facts.lists.get(clusterId)?.values() ?? [])].filter(
        ({ removed }) =>
          removed?.by === machine &&
          removed.at >= at &&
          (start.end === null || removed.at <= start.end.at),
      )
      const gone = endings(symptoms).filter(
        (one) => struck.some(({ id }) => id === one.start.id) && one.at >= at,
      )
      const broken = symptoms.filter((one) => one.kind === 'violated' && one.at >= at)
      if (gone.length === 0) {
        return [
          {
            name: 'force-new-cluster-single',
            machine,
            at,
            seq,
            sentence: `${machine} was started with --force-new-cluster at ${formatTime(at)}: it goes on alone, and what the others had agreed to without it is lost.`,
            remedy: 'That is what the flag does. Let nobody else come back with old data.',
            explains: broken,
            fixes: [],
          },
        ]
      }
      const names = formatNameList(gone.map((one) => one.machine))
      const ended = gone.map((one) => one.start)
      const moves = joinInTurn(facts, clusterId, ended).flat()
      const isReturn = ended.every((one) => one.at > at)
      return [
        {
          name: 'force-new-cluster-split',
          machine,
          at,
          seq,
          sentence: isReturn
            ? `${machine} was started with --force-new-cluster at ${formatTime(at)}: it struck ${names} off the list. Now ${gone.length === 1 ? 'it has' : 'they have'} come back with old data, and nobody lets ${gone.length === 1 ? 'it' : 'them'} in.`
            : `${machine} was started with --force-new-cluster at ${formatTime(at)} while ${names} still ran: it struck them off the list, so they shut down.`,
          remedyParams: [isReturn, gone.map((one) => one.machine)],
          remedy: `${isReturn ? 'Add' : 'Use that flag once, when all others are stopped for good. Now add'} ${names} again, one by one, with empty disks.`,
          explains: [...gone, ...symptoms.filter(({ kind }) => kind === 'violated')],
          isProven: true,
          fixes: [{ kind: 'now', moves }],
        },
      ]
    }),
}
