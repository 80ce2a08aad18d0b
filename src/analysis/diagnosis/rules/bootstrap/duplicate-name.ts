import { type V2Refusal, v2Refusals } from '../../facts/discovery-v2.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { involvedMachines } from '../../facts/members.ts'
import { rebuildWith, userDataChange, withToken } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, endings, on, type Symptom } from '../../symptom.ts'
import { failedStarts, restartFixes } from '../config/startup-error/flag-fixes.ts'
import {
  LISTED_URL_NOT_ADVERTISED,
  nameClash,
} from '../config/startup-error/initial-cluster-errors.ts'

/** 0.4: whoever comes with a name that is taken overwrites its owner on the token's list. */
const in04Discovery: DiagnosisRule['detect'] = (facts, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const { name, discovery } = start.config
    const { starts, edition } = facts
    const other = starts.find((one) => one.config.name === name && one.machine !== machine)
    if (edition !== '0.4' || discovery === '' || other === undefined) return []
    const isClone = /^[0-9a-f]{32}$/.test(name)
    const as = isClone ? `has the machine id of ${other.machine}, as a clone has, and is` : 'is'
    const changes = isClone
      ? [
          {
            kind: 'user-data' as const,
            machine,
            find: 'etcd:\n',
            put: `etcd:\n  name: ${machine}\n`,
          },
        ]
      : [{ kind: 'user-data' as const, machine: '*', find: `name: ${name}\n`, put: '\n' }]
    return [
      {
        name: 'duplicate-name',
        machine,
        at: start.at,
        seq: start.seq,
        sentence: `${machine} ${as} called "${name}", as ${other.machine} is: it wrote its address over that of ${other.machine}, and then found nobody else on the list.`,
        remedy: isClone
          ? `Give ${machine} an id of its own ("rm /etc/machine-id", then reboot), and begin again with a new token.`
          : 'Leave "name" out of the cloud-config, so that each machine is called by its own id, and begin again with a new token.',
        explains: on(symptoms, machine),
        remedyParams: ['0.4', isClone],
        isProven: true,
        fixes: [
          {
            kind: 'rebuild',
            changes: [...withToken(facts, [other.machine, machine]), ...changes],
          },
        ],
      },
    ]
  })

/** v2 discovery: every member that reads a registry with a duplicate name exits. */
const inV2Discovery: DiagnosisRule['detect'] = (facts, symptoms) =>
  oncePerMachine(v2Refusals(facts.events).filter(({ reason }) => reason === 'duplicate-name')).map(
    (one) => diagnose(facts, symptoms, one),
  )

/** Static bootstrap: a member has the name that `--initial-cluster` gives to another machine, and exits. */
const inInitialCluster: DiagnosisRule['detect'] = (facts, symptoms) =>
  failedStarts(facts, symptoms).flatMap(({ symptom, refused, words }): readonly Finding[] => {
    const [, listed] = LISTED_URL_NOT_ADVERTISED.exec(words) ?? []
    const clash = listed === undefined ? undefined : nameClash(refused, listed)
    if (clash === undefined) return []
    const { machine, at, seq } = symptom
    const { owner, own } = clash
    return [
      {
        name: 'duplicate-name',
        machine,
        at,
        seq,
        sentence: `The etcd of ${machine} has the name that --initial-cluster gives to ${owner}.`,
        remedy: `Start it under its own name: --name=${own}.`,
        remedyParams: ['static', own],
        explains: on(symptoms, machine),
        isProven: true,
        fixes: restartFixes(facts, symptom, { name: own }),
      },
    ]
  })

/** Two machines use the same member name. The effect depends on how the cluster is bootstrapped. */
export const duplicateName: DiagnosisRule = {
  names: ['duplicate-name'],
  detect: (facts, symptoms) =>
    [in04Discovery, inV2Discovery, inInitialCluster].flatMap((detect) => detect(facts, symptoms)),
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, evidence }: V2Refusal,
): Finding {
  const explains = bootSymptoms(symptoms, ...involvedMachines(facts, machine, evidence))
  const affected = [...new Set([machine, ...explains.map((one) => one.machine)])]
  const name = facts.starts.find((start) => start.machine === machine)?.config.name ?? ''
  return {
    name: 'duplicate-name',
    machine,
    sentence: `${machine} read a list on which two machines have one name, so there is no cluster for any of them.`,
    remedy:
      'Leave --name out of the document, so that each machine is called by its own id, and boot all of them with a new token.',
    ...fromEvidence(facts, evidence),
    explains,
    fixes: [
      rebuildWith(
        ...withToken(facts, affected),
        userDataChange('*', `--name=${name}`, ''),
        userDataChange('*', `  name: ${name}\n`, '\n'),
      ),
    ],
  }
}
