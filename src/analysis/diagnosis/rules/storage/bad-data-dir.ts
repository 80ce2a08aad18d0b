import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { lastOn, mainClusterId, membersOf } from '../../facts/members.ts'
import { rejoinEmpty } from '../../fixes/fix.ts'
import { beginWithOne, isListed } from '../../fixes/sequential-join.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on, type Symptom } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** A member runs on files that it has not written: another one's, its own of long ago, or damaged ones. */
export const badDataDir: DiagnosisRule = {
  names: ['stale-data-dir', 'damaged-disk', 'copied-disk'],
  detect(facts, symptoms) {
    const most = mostAreOld(facts, symptoms)
    return most === undefined ? ofEach(facts, symptoms) : [most]
  },
}

/** More than half of a cluster got old copies: what only the others still know is outvoted. */
function mostAreOld(facts: RunFacts, symptoms: readonly Symptom[]): Finding | undefined {
  const clusterId = mainClusterId(facts)
  const old = [...facts.odd].filter(([machine, { of }]) => of === machine)
  const machines = old.map(([machine]) => machine)
  const [first] = old
  const running = facts.starts.filter((one) => one.end === null && one.clusterId === clusterId)
  const isMost = old.length * 2 > membersOf(facts, clusterId).length
  if (first === undefined || facts.edition === '0.4' || !isMost) return undefined
  const [machine, { at, seq }] = first
  const witness = running.find((one) => !machines.includes(one.machine))
  const common = {
    name: 'stale-data-dir',
    machine,
    also: machines,
    at,
    seq,
    sentence: `${formatNameList(machines)} got old copies of their disks back at ${formatTime(at)}. They are the majority, so whatever was written after those copies were made is undone.`,
    explains: [...on(symptoms, ...machines), ...symptoms.filter(({ kind }) => kind === 'violated')],
    isProven: true,
  }
  if (witness === undefined) {
    const remedy =
      'Write again what is missing. A backup of one moment is made by "etcdctl snapshot save".'
    return { ...common, remedy, fixes: [] }
  }
  const others = running.filter((one) => one !== witness)
  const { remedy, fixes } = beginWithOne(facts, witness, others)
  return { ...common, remedy: `${witness.machine} still has it all. ${remedy}`, fixes }
}

const ofEach: DiagnosisRule['detect'] = (facts, symptoms) =>
  [...facts.odd].flatMap(([machine, { of, at, seq }]): readonly Finding[] => {
    const start = lastOn(facts, machine)
    if (start === undefined || start.at < at || facts.edition === '0.4') return []
    const clusterId = mainClusterId(facts)
    const isOnList = isListed(facts, clusterId, start)
    const common = {
      machine,
      at,
      seq,
      explains: [...on(symptoms, machine), ...symptoms.filter(({ kind }) => kind === 'violated')],
      isProven: true,
      fixes: [rejoinEmpty(facts, clusterId, start, isOnList ? 'as-itself' : 'not-at-all')],
    }
    const anew = `${isOnList ? `"member remove" ${machine}, "member add" it again,` : `"member add" ${machine},`} and start it with an empty data directory and --initial-cluster-state=existing.`
    if (of === null) {
      return [
        {
          ...common,
          name: 'damaged-disk',
          sentence: `The log on the disk of ${machine} has been damaged since ${formatTime(at)}: etcd does not start with it.`,
          remedyParams: [isOnList],
          remedy: `The others have all that it had. ${anew[0]?.toUpperCase()}${anew.slice(1)}`,
        },
      ]
    }
    if (of === machine) {
      return [
        {
          ...common,
          name: 'stale-data-dir',
          sentence: `${machine} got an old copy of its disk back at ${formatTime(at)}: it has forgotten what it has agreed to since that copy was made, and the others rely on it.`,
          remedyParams: [isOnList],
          remedy: `Never put a copy back beside members that live. ${anew}`,
        },
      ]
    }
    return [
      {
        ...common,
        name: 'copied-disk',
        sentence: `${machine} was started with a copy of the disk of ${of}: the data directory says who a member is, so now there are two of ${of}.`,
        remedyParams: [isOnList],
        remedy: `A newcomer needs no data, it gets all from the others: ${anew}`,
      },
    ]
  })
