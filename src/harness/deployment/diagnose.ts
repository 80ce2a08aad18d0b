import { type Diagnosis, toDiagnosis } from '../../analysis/diagnosis/diagnosis.ts'
import { edit } from '../../analysis/diagnosis/fixes/fix.ts'
import { FLAGS_REPLACED_IN_3_4 } from '../../analysis/diagnosis/rules/config/startup-error/flag-versions.ts'
import { SimError, throwIssue } from '../../base/errors.ts'
import { flagOfVariable } from '../../base/text/flag-variable.ts'
import { redactText } from '../../base/text/redact.ts'
import { createSourceText, type SourceText } from '../../base/text/source.ts'
import { type EtcdVersion, V3_VERSIONS } from '../../base/version.ts'
import { normalizeText } from '../run/fixes/diff.ts'
import { assessHealth, formatClusters, formatHealth } from '../run/fixes/health.ts'
import {
  diagnoseAndVerify,
  findProblems,
  type Problem,
  toProposal,
} from '../run/fixes/verified-diagnoses.ts'
import { type EditableFiles, type Proposal, verifyEdits } from '../run/fixes/verify.ts'
import { Simulation } from '../run/simulation.ts'
import { scenario as buildScenario } from '../scenario/build.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type ImportOptions, type Limit, type Position, throwNotUnderstood } from './deployment.ts'
import { locateInDeployment } from './edits.ts'
import { importDeployment } from './import.ts'
import { checkRestarts, type RestartReport } from './restarts.ts'
import { getSetting } from './settings.ts'
import { type DeploymentScenario, toScenario } from './to-scenario.ts'
import { restoreAddresses } from './topology.ts'
import { findOldestPossibleVersion } from './versions.ts'

/** One cause, and its fix. */
export interface Finding extends Pick<Diagnosis, 'name' | 'cause' | 'effects' | 'fix'> {
  /**
   * The line of the deployment files that the finding is about. Null if the input was a scenario
   * file.
   */
  readonly at: Position | null
}

export interface DeploymentReport {
  readonly scenario: Scenario
  readonly assumptions: readonly string[]
  /** The parts of the files that were not simulated. */
  readonly limits: readonly Limit[]
  /** See `Simulation.warnings`. */
  readonly warnings: readonly string[]
  /** True if all members form one cluster and are in sync. */
  readonly isHealthy: boolean
  /** The result of the health check, in complete sentences. */
  readonly health: string
  readonly findings: readonly Finding[]
  /** Tries restarts of a healthy deployment. Returns null for an unhealthy one, and for a scenario. */
  readonly checkRestarts: () => RestartReport | null
}

export interface DiagnoseOptions extends Pick<ImportOptions, 'readRelative'> {
  /** Returns the text of an imported file as it is on disk, with its own line endings. */
  readonly readOriginal: (file: string) => string
  /** Overrides the version that the files name. */
  readonly etcdVersion?: EtcdVersion | undefined
}

/** Runs a scenario to its end and diagnoses the cluster. Its expectations are not evaluated. */
export function diagnoseScenario(
  scenario: Scenario,
  assumptions: readonly string[],
): DeploymentReport {
  const simulation = runToEnd(scenario)
  const health = assessHealth(simulation)
  return {
    scenario,
    assumptions,
    limits: [],
    warnings: simulation.warnings,
    isHealthy: health.isHealthy,
    health: formatHealth(health),
    findings: diagnoseAndVerify(simulation).map(({ name, cause, effects, fix }) => ({
      name,
      at: null,
      // Unlike deployment files, a scenario is simulated with its passwords.
      cause: redactText(cause),
      effects: effects.map(redactText),
      fix: fix && { ...fix, text: redactText(fix.text) },
    })),
    checkRestarts: () => null,
  }
}

/**
 * Boots the cluster that the files describe, and diagnoses it.
 * @throws {SimError} the codes of `importDeployment`.
 */
export function diagnoseFiles(
  sources: readonly SourceText[],
  options: DiagnoseOptions,
): DeploymentReport {
  const cluster = bootFiles(sources, options)
  const { simulation, layout, health, isHealthy } = cluster
  const report = {
    scenario: toValidScenario({
      ...layout,
      input: { ...layout.input, steps: [...(layout.input.steps ?? []), ...layout.checks] },
    }),
    assumptions: layout.assumptions,
    limits: layout.limits,
    warnings: simulation.warnings,
    isHealthy,
    health:
      health.isHealthy && !isHealthy
        ? `Not as configured: ${formatClusters(health.clusters)}.`
        : formatHealth(health),
  }
  if (report.isHealthy)
    return {
      ...report,
      findings: [],
      checkRestarts: () =>
        checkRestarts(simulation, layout, (restarted) => {
          const [finding] = findCauses({ ...cluster, simulation: restarted })
          return finding && { at: finding.at, text: finding.cause }
        }),
    }
  const proposals = listProposals(cluster)
  rejectUncertainFailure(proposals, layout)
  if (options.etcdVersion === undefined)
    rejectFailureOfAssumedVersion(proposals, layout, (etcdVersion) =>
      bootFiles(sources, { ...options, etcdVersion }),
    )
  const fixes = verifyEdits(simulation, proposals, openFiles(sources, options, cluster))
  const findings = proposals.map((proposal, index) => ({ ...proposal, fix: fixes[index] ?? null }))
  return { ...report, findings, checkRestarts: () => null }
}

/**
 * Rejects the files if the cluster may have failed only because a part of them is not simulated.
 * @throws {SimError} DEPLOYMENT_NOT_UNDERSTOOD.
 */
function rejectUncertainFailure(
  findings: readonly ProposedFinding[],
  { limits, members }: DeploymentScenario,
): void {
  const reasons = findings.map(({ name, at, cause }) => {
    const limit = limits.find(({ mayPrevent }) => mayPrevent.includes(name))
    if (limit !== undefined) {
      const message = `The result depends on ${limit.subject}, which etcdsim does not simulate. Otherwise the cluster fails: ${cause}`
      return { at: limit.at, message }
    }
    const hasUserData = members.some(({ platform }) => platform.kind === 'user-data')
    if (name === 'member-not-started' && hasUserData)
      return {
        at,
        message: 'No unit starts etcd, or one does so in a way that etcdsim does not simulate.',
      }
    return name === 'not-simulated' ? { at, message: cause } : undefined
  })
  const [first] = reasons
  if (first?.at == null || reasons.includes(undefined)) return
  throwNotUnderstood(
    first.at,
    first.message,
    'Write the settings with which each member really starts into a file of ETCD_* variables and pass those files, or describe the steps in a scenario.',
  )
}

/**
 * Rejects files that name no version, if the cluster may have failed only because the assumed
 * version is too new.
 * @throws {SimError} DEPLOYMENT_NOT_UNDERSTOOD.
 */
function rejectFailureOfAssumedVersion(
  findings: readonly ProposedFinding[],
  { members, input }: DeploymentScenario,
  boot: (version: EtcdVersion) => BootedCluster,
): void {
  const [first] = findings
  const oldest = findOldestPossibleVersion(members)
  if (first?.at == null || oldest === undefined) return
  const intro = 'The result depends on the etcd version, which the files do not name.'
  const hint = 'Pass the version that you run to `etcdsim diagnose`, with --etcd-version.'
  if (oldest === V3_VERSIONS[0] && findings.every(({ name }) => name === 'flag-env-conflict'))
    throwNotUnderstood(
      first.at,
      `${intro} ${first.cause}`,
      `${hint} For a release before ${oldest}, remove those variables in a copy of the files.`,
    )
  const oldFlag = [...FLAGS_REPLACED_IN_3_4.keys()].find((flag) =>
    members.some((member) => getSetting(member, flag) !== undefined),
  )
  if (oldFlag !== undefined && findings.every(({ name }) => name === 'unknown-flag'))
    throwNotUnderstood(
      first.at,
      `${intro} Only releases before 3.4 have --${oldFlag}.`,
      `${hint} For a release before 3.4, write --${FLAGS_REPLACED_IN_3_4.get(oldFlag)} in a copy of the files.`,
    )
  const assumed = input['etcd-version']
  if (oldest !== assumed && boot(oldest).isHealthy)
    throwNotUnderstood(
      first.at,
      `${intro} The cluster is healthy on ${oldest}, but fails on ${assumed}: ${first.cause}`,
      hint,
    )
}

function runToEnd(scenario: Scenario): Simulation {
  const simulation = Simulation.start(scenario)
  simulation.runUntil(scenario.endsAt)
  return simulation
}

type BootedCluster = ReturnType<typeof bootFiles>

function bootFiles(sources: readonly SourceText[], { readRelative, etcdVersion }: DiagnoseOptions) {
  const deployment = importDeployment(sources, { readRelative })
  const { obstacles } = deployment
  const title = `The cluster of ${sources.map(({ file }) => file).join(', ')}`
  const layout = toScenario(deployment, title, etcdVersion)
  const simulation = runToEnd(toValidScenario(layout))
  const members = layout.members.map(({ name }) => name)
  const health = assessHealth(simulation, { members })
  const isHealthy = health.isHealthy && !obstacles.some(({ isFatal }) => isFatal === true)
  return { layout, simulation, members, obstacles, health, isHealthy }
}

function openFiles(
  sources: readonly SourceText[],
  options: DiagnoseOptions,
  { layout, simulation }: BootedCluster,
): EditableFiles {
  const { readOriginal } = options
  return {
    ...locateInDeployment(layout, simulation.scenario, readOriginal),
    readOriginal,
    rerun(patched) {
      const patch = (source: SourceText): SourceText => {
        const text = patched.get(source.file)
        return text === undefined ? source : createSourceText(source.file, normalizeText(text))
      }
      const readRelative: ImportOptions['readRelative'] = (from, path) => {
        const source = options.readRelative(from, path)
        return source && patch(source)
      }
      const cluster = bootFiles(sources.map(patch), { ...options, readRelative })
      const remaining = cluster.isHealthy ? null : listProposals(cluster).map(({ name }) => name)
      return { simulation: cluster.simulation, remaining }
    },
  }
}

/** Builds the scenario. An error in it is reported for the user's file, since the user has never seen the scenario. */
function toValidScenario({ input, members }: DeploymentScenario): Scenario {
  try {
    return buildScenario(input)
  } catch (thrown) {
    if (!(thrown instanceof SimError)) throw thrown
    return throwIssue({
      code: 'DEPLOYMENT_NOT_UNDERSTOOD',
      file: members[0]?.at.source.file ?? '',
      message: `This cluster cannot be simulated. ${thrown.issues[0]?.message.replace(/^\S+: /, '')}`,
      hint: 'Describe it in a scenario file instead; `etcdsim new FILE --static` writes one.',
    })
  }
}

type ProposedFinding = Omit<Finding, 'fix'> & Proposal

/**
 * Returns the causes with their proposed fixes. If there are obstacles, only they are returned,
 * because etcd's own failures are then merely their consequences.
 */
function listProposals(cluster: BootedCluster): readonly ProposedFinding[] {
  if (cluster.obstacles.length === 0) return findCauses(cluster)
  return cluster.obstacles.map(({ name, at, cause, fix, changes = [] }) => ({
    name,
    at,
    cause,
    effects: [],
    fix: edit(fix, ...changes),
  }))
}

function findCauses({ simulation, layout, members }: BootedCluster): readonly ProposedFinding[] {
  const restore = (text: string): string => restoreAddresses(text, layout)
  return findProblems(simulation, { members })
    .filter(({ resolvedAt }) => resolvedAt === null)
    .map((problem) => {
      const { name, cause, effects } = toDiagnosis(problem)
      const { fix } = toProposal(problem)
      return {
        name,
        at: locate(problem, layout),
        cause: restore(cause),
        effects: effects.map(restore),
        fix: fix && { ...fix, text: restore(fix.text) },
      }
    })
}

/** Maps a flag that a fix may add to the existing flag that makes it necessary. */
const REQUIRED_BY: Readonly<Record<string, string>> = {
  'election-timeout': 'heartbeat-interval',
  'listen-peer-urls': 'initial-advertise-peer-urls',
  'advertise-client-urls': 'listen-client-urls',
  'initial-cluster-state': 'initial-cluster',
}

/**
 * Returns the line to report for a problem: the first line that the fix changes or, if the fix only
 * adds settings, the line of a related setting. Otherwise returns the line of the first setting
 * that the cause names, or the line that declares the member.
 */
function locate(
  { cause: { fix, machines, causeText, flag: culprit, userDataLine } }: Problem,
  { members }: DeploymentScenario,
): Position | null {
  const given = members.filter(({ platform }) => platform.kind !== 'assumed')
  const affected = given.filter(({ name }) => machines.includes(name))
  const [first = given[0]] = affected
  if (first === undefined) return null
  if (userDataLine !== undefined) return { source: first.at.source, line: userDataLine }
  const changed = (fix.kind === 'edit' ? fix.changes : []).flatMap((change) => {
    if (change.kind !== 'flags' && change.kind !== 'url') return []
    const member = given.find(({ name }) => name === change.machine)
    if (member === undefined) return []
    if (change.kind === 'url') return { member, flag: change.flag }
    return Object.entries(change.flags)
      .filter(([flag, value]) => getSetting(member, flag)?.text !== value)
      .map(([flag]) => ({ member, flag }))
  })
  const findSettings = (flag: string) =>
    affected.flatMap((member) => getSetting(member, flag) ?? [])
  const named = causeText.match(/(?<=--)[a-z][\w-]*|\bETCD_\w+/g) ?? []
  const [setting] = [
    ...(culprit === undefined ? [] : findSettings(culprit)),
    ...changed.flatMap(({ member, flag }) => getSetting(member, flag) ?? []),
    ...changed.flatMap(({ member, flag }) => getSetting(member, REQUIRED_BY[flag] ?? flag) ?? []),
    ...named.map(flagOfVariable).flatMap(findSettings),
  ]
  return (setting ?? first).at
}
