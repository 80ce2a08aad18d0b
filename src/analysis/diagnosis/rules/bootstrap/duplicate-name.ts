import { hasV3Api } from '../../../../base/version.ts'
import { type FailedV2Discovery, findFailedV2Discoveries } from '../../facts/discovery-v2.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { involvedMachines } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import {
  bootSymptoms,
  exitSymptoms,
  isMemberSymptom,
  type Symptom,
  symptomsOn,
} from '../../symptom.ts'
import { configuredValue, findFailedStarts } from '../config/startup-error/flag-fixes.ts'
import {
  findNameClash,
  LISTED_URL_NOT_ADVERTISED,
} from '../config/startup-error/initial-cluster-errors.ts'

/**
 * 0.4 discovery: the registry is keyed by name, so a duplicate overwrites the first machine's
 * entry.
 */
const in04Discovery: DiagnosisRule['detect'] = (facts, symptoms) =>
  exitSymptoms(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const { name, discovery } = start.config
    const { starts, etcdVersion } = facts
    const other = starts.find(
      (candidate) => candidate.config.name === name && candidate.machine !== machine,
    )
    if (hasV3Api(etcdVersion) || discovery === '' || other === undefined) return []
    const isClone = /^[0-9a-f]{32}$/.test(name)
    const as = isClone ? `was cloned with the machine ID of ${other.machine}, so it has` : 'has'
    return [
      {
        name: 'duplicate-name',
        machine,
        at: start.at,
        seq: start.seq,
        causeText: `${machine} ${as} the same name as ${other.machine}, "${name}". It overwrote the peer address of ${other.machine} at the discovery URL and then found no other peer to join.`,
        fix: advice(
          isClone
            ? `Give ${machine} a unique machine ID ("rm /etc/machine-id", then reboot), and bootstrap again with a new discovery token.`
            : 'Remove "name" from the cloud-config so that each member is named after its machine ID, and bootstrap again with a new discovery token.',
        ),
        explains: symptomsOn(symptoms, machine),
        fixParams: ['0.4', isClone],
        isProven: true,
      },
    ]
  })

/** v2 discovery: every member that reads a registry with a duplicate name exits. */
const inV2Discovery: DiagnosisRule['detect'] = (facts, symptoms) =>
  oncePerMachine(
    findFailedV2Discoveries(facts.events).filter(({ reason }) => reason === 'duplicate-name'),
  ).map((attempt) => diagnose(facts, symptoms, attempt))

/**
 * Finds duplicate names in v3 discovery, which does not check for them. Two registrations with the
 * same name become one member, whose ID matches neither machine.
 */
const inV3Discovery: DiagnosisRule['detect'] = (facts, symptoms) => {
  const members = facts.starts.filter(
    ({ config, bootstrapped }) => bootstrapped && config.traits.includes('v3-discovery'),
  )
  return members.flatMap(({ machine, config, clusterId, at, seq }): readonly Finding[] => {
    const cluster = members.filter((other) => other.clusterId === clusterId)
    const first = cluster.find((other) => other.config.name === config.name)
    if (first === undefined || first.machine === machine) return []
    const machines = cluster.map((member) => member.machine)
    const violations = symptoms.filter(
      (symptom) => symptom.kind === 'violated' && symptom.invariant === 'discovery-size-respected',
    )
    return [
      {
        name: 'duplicate-name',
        machine,
        otherMachines: [first.machine],
        at,
        seq,
        causeText: `${machine} registered with the same name as ${first.machine}, "${config.name}". v3 discovery does not detect that: the two became one member, whose ID neither of them has.`,
        fix: advice(
          'Give each member its own --name, and bootstrap again with a new discovery token.',
        ),
        fixParams: ['v3'],
        explains: [...violations, ...symptomsOn(symptoms, ...machines).filter(isMemberSymptom)],
        isProven: true,
      },
    ]
  })
}

/** Static bootstrap: a member has the name that `--initial-cluster` gives to another machine, and exits. */
const inInitialCluster: DiagnosisRule['detect'] = (facts, symptoms) =>
  findFailedStarts(facts, symptoms).flatMap(
    ({ symptom, failure, errorMessage }): readonly Finding[] => {
      const [, listed] = LISTED_URL_NOT_ADVERTISED.exec(errorMessage) ?? []
      const clash = listed === undefined ? undefined : findNameClash(failure, listed)
      // If `--initial-cluster` gives several machines the same name, the rule in
      // duplicate-name-in-initial-cluster.ts reports that.
      if (clash === undefined || clash.isSwap || clash.ownName === configuredValue(failure, 'name'))
        return []
      const { machine, at, seq } = symptom
      const { owner, ownName } = clash
      return [
        {
          name: 'duplicate-name',
          machine,
          at,
          seq,
          causeText: `etcd on ${machine} uses the name that --initial-cluster assigns to ${owner}.`,
          fix: advice(`Start it with its own name: --name=${ownName}.`),
          fixParams: ['static', ownName],
          explains: symptomsOn(symptoms, machine),
          isProven: true,
        },
      ]
    },
  )

/** Two machines use the same member name. The effect depends on how the cluster is bootstrapped. */
export const duplicateName: DiagnosisRule = {
  names: ['duplicate-name'],
  detect: (facts, symptoms) =>
    [in04Discovery, inV2Discovery, inV3Discovery, inInitialCluster].flatMap((detect) =>
      detect(facts, symptoms),
    ),
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, evidence }: FailedV2Discovery,
): Finding {
  const explains = bootSymptoms(symptoms, ...involvedMachines(facts, machine, evidence))
  return {
    name: 'duplicate-name',
    machine,
    causeText: `${machine} found two machines registered with the same name at the discovery URL, so none of them can bootstrap the cluster.`,
    fix: advice(
      'Remove --name from the user-data so that each member is named after its machine ID, and boot all machines with a new discovery token.',
    ),
    ...fromEvidence(facts, evidence),
    explains,
  }
}
