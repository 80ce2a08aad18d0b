import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { findNewestLog } from '../../facts/logs.ts'
import { lastEtcdOn, mainClusterId, membersOf } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { chooseRunbook, runbook } from '../../fixes/runbooks.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { type Symptom, symptomsOn } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/**
 * A member's data directory is corrupt, restored from an old backup, or copied from another member.
 */
export const badDataDir: DiagnosisRule = {
  names: ['stale-data-dir', 'corrupt-wal', 'copied-data-dir'],
  detect(facts, symptoms) {
    // An etcd that rejected its flags has not looked at its data directory.
    const relevant = symptoms.filter(({ kind }) => kind !== 'not-started')
    const staleMajority = detectStaleMajority(facts, relevant)
    return staleMajority === undefined ? detectPerMachine(facts, relevant) : [staleMajority]
  },
}

/**
 * Detects that a majority was restored from old backups, which overrides the entries that only the
 * minority still has.
 */
function detectStaleMajority(facts: RunFacts, symptoms: readonly Symptom[]): Finding | undefined {
  const clusterId = mainClusterId(facts)
  const old = [...facts.alteredDisks].filter(([machine, { of }]) => of === machine)
  const machines = old.map(([machine]) => machine)
  const [first] = old
  const running = facts.starts.filter(
    (start) => start.exit === null && start.clusterId === clusterId,
  )
  const isMost = old.length * 2 > membersOf(facts, clusterId).length
  if (first === undefined || !hasV3Api(facts.etcdVersion) || !isMost) return undefined
  const [machine, { at, seq }] = first
  const survivor = findNewestLog(
    facts,
    running.map((start) => start.machine).filter((own) => !machines.includes(own)),
  )
  const common = {
    name: 'stale-data-dir',
    machine,
    otherMachines: machines,
    at,
    seq,
    causeText: `The disks of ${formatNameList(machines)} were restored from old backups at ${formatTime(at)}. These members form a quorum, so all writes since the backups are rolled back.`,
    explains: [
      ...symptomsOn(symptoms, ...machines),
      ...symptoms.filter(({ kind }) => kind === 'violated'),
    ],
    isProven: true,
  }
  return survivor === undefined
    ? {
        ...common,
        fix: advice(
          'Write the missing keys again, and in future take backups with "etcdctl snapshot save".',
        ),
      }
    : { ...common, fix: runbook('recover-from-quorum-loss', survivor) }
}

const detectPerMachine: DiagnosisRule['detect'] = (facts, symptoms) =>
  [...facts.alteredDisks].flatMap(([machine, { of, at, seq }]): readonly Finding[] => {
    const start = lastEtcdOn(facts, machine)
    if (start === undefined || start.at < at || !hasV3Api(facts.etcdVersion)) return []

    const common = {
      machine,
      at,
      seq,
      explains: [
        ...symptomsOn(symptoms, machine),
        ...symptoms.filter(({ kind }) => kind === 'violated'),
      ],
      isProven: true,
    }

    if (of === null) {
      return [
        {
          ...common,
          name: 'corrupt-wal',
          causeText: `The WAL on ${machine} was corrupted at ${formatTime(at)}, so etcd cannot start.`,

          fix: chooseRunbook(facts, machine),
        },
      ]
    }
    if (of === machine) {
      return [
        {
          ...common,
          name: 'stale-data-dir',
          causeText: `The disk of ${machine} was restored from an old backup at ${formatTime(at)}. It has lost log entries that it had acknowledged since then, and that the other members rely on.`,

          fix: chooseRunbook(facts, machine),
        },
      ]
    }
    return [
      {
        ...common,
        name: 'copied-data-dir',
        causeText: `${machine} was started with a copy of the disk of ${of}. The data directory holds the member ID, so two machines now claim to be ${of}.`,

        fix: chooseRunbook(facts, machine),
      },
    ]
  })
