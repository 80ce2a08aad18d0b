import { type Diagnosis, toDiagnosis } from '../../analysis/diagnosis/diagnosis.ts'
import { advice } from '../../analysis/diagnosis/fixes/fix.ts'
import { SimError, throwIssue } from '../../base/errors.ts'
import type { SourceText } from '../../base/text/source.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { assessHealth, formatClusters, formatHealth } from '../run/fixes/health.ts'
import { diagnoseAndVerify, findProblems, type Problem } from '../run/fixes/verified-diagnoses.ts'
import { Simulation } from '../run/simulation.ts'
import { scenario as buildScenario } from '../scenario/build.ts'
import type { Scenario } from '../scenario/scenario.ts'
import {
  type ImportOptions,
  type Obstacle,
  type Position,
  throwNotUnderstood,
} from './deployment.ts'
import { importDeployment } from './import.ts'
import type { Limit } from './limits.ts'
import { checkRestarts, type RestartReport } from './restarts.ts'
import { getSetting } from './settings.ts'
import { type DeploymentScenario, toScenario } from './to-scenario.ts'
import { restoreAddresses } from './topology.ts'

/** One cause, and its fix. */
export interface Finding extends Pick<Diagnosis, 'name' | 'cause' | 'effects' | 'fix'> {
  /** The line to look at. Null in a scenario file. */
  readonly at: Position | null
}

export interface DeploymentReport {
  readonly scenario: Scenario
  readonly assumptions: readonly string[]
  /** The parts of the files that were not simulated. */
  readonly limits: readonly Limit[]
  /** True if all members form one cluster and are in sync. */
  readonly isHealthy: boolean
  /** The result of the health check, in complete sentences. */
  readonly health: string
  readonly findings: readonly Finding[]
  /** Tries restarts of a healthy deployment. Returns null for an unhealthy one, and for a scenario. */
  readonly checkRestarts: () => RestartReport | null
}

export interface DiagnoseOptions extends Pick<ImportOptions, 'readRelative'> {
  /** Overrides the version that the files name. */
  readonly etcdVersion?: EtcdVersion | undefined
}

/** Runs a scenario to its end and diagnoses the cluster. Its expectations are not judged. */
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
    isHealthy: health.isHealthy,
    health: formatHealth(health),
    findings: diagnoseAndVerify(simulation).map((diagnosis) => ({ ...diagnosis, at: null })),
    checkRestarts: () => null,
  }
}

/**
 * Boots the cluster that the files describe, and diagnoses it.
 * @throws {SimError} the codes of `importDeployment`.
 */
export function diagnoseFiles(
  sources: readonly SourceText[],
  { readRelative, etcdVersion }: DiagnoseOptions,
): DeploymentReport {
  const boot = (isCorrected: boolean) => {
    const deployment = importDeployment(sources, { readRelative, isCorrected })
    const title = `The cluster of ${sources.map(({ file }) => file).join(', ')}`
    return {
      obstacles: deployment.obstacles,
      ...bootCluster(toScenario(deployment, title, etcdVersion)),
    }
  }
  const cluster = boot(false)
  const { simulation, layout, health, obstacles } = cluster
  const isUnintended = health.isHealthy && obstacles.some(({ isFatal }) => isFatal === true)
  const report = {
    scenario: toValidScenario({
      ...layout,
      input: { ...layout.input, steps: [...(layout.input.steps ?? []), ...layout.checks] },
    }),
    assumptions: layout.assumptions,
    limits: layout.limits,
    isHealthy: health.isHealthy && !isUnintended,
    health: isUnintended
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
  // An obstacle hides the errors in etcd's own configuration, so those are looked for without it.
  const corrected = obstacles.length === 0 ? cluster : boot(true)
  const findings = [
    ...obstacles.map(toFinding),
    ...(corrected.health.isHealthy ? [] : findCauses(corrected)),
  ]
  rejectUncertainFailure(findings, layout)
  return { ...report, findings, checkRestarts: () => null }
}

/**
 * Rejects the files if the cluster may have failed only because a part of them is not simulated.
 * @throws {SimError} DEPLOYMENT_NOT_UNDERSTOOD.
 */
function rejectUncertainFailure(
  findings: readonly Finding[],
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
    'Pass the settings that etcd finally gets, as one file of ETCD_* variables for each member, or describe the steps in a scenario.',
  )
}

function runToEnd(scenario: Scenario): Simulation {
  const simulation = Simulation.start(scenario)
  simulation.runUntil(scenario.endsAt)
  return simulation
}

type BootedCluster = ReturnType<typeof bootCluster>

function bootCluster(layout: DeploymentScenario) {
  const simulation = runToEnd(toValidScenario(layout))
  const members = layout.members.map(({ name }) => name)
  return { layout, simulation, members, health: assessHealth(simulation, { members }) }
}

/** The paths in the scenario's own errors mean nothing to someone who has not written it. */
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

const toFinding = ({ name, at, cause, fix }: Obstacle): Finding => ({
  name,
  at,
  cause,
  effects: [],
  fix: advice(fix),
})

function findCauses({ simulation, layout, members }: BootedCluster): readonly Finding[] {
  const restore = (text: string): string => restoreAddresses(text, layout)
  return findProblems(simulation, { members })
    .filter(({ resolvedAt }) => resolvedAt === null)
    .map((problem) => {
      const { name, cause, effects, fix } = toDiagnosis(problem)
      return {
        name,
        at: locate(problem, layout),
        cause: restore(cause),
        effects: effects.map(restore),
        fix: fix && { ...fix, text: restore(fix.text) },
      }
    })
}

/** For a flag that a fix adds, the flag that made it necessary. */
const REQUIRED_BY: Readonly<Record<string, string>> = {
  'election-timeout': 'heartbeat-interval',
  'listen-peer-urls': 'initial-advertise-peer-urls',
  'advertise-client-urls': 'listen-client-urls',
  'key-file': 'cert-file',
  'peer-key-file': 'peer-cert-file',
  'initial-cluster-state': 'initial-cluster',
}

/**
 * Returns the first line that the fix changes or, if it only adds settings, a line that they belong
 * to. Otherwise returns where the member is described.
 */
function locate(
  { cause: { fix, machines } }: Problem,
  { members }: DeploymentScenario,
): Position | null {
  const given = members.filter(({ platform }) => platform.kind !== 'assumed')
  const flags = (fix.kind === 'edit' ? fix.changes : []).flatMap((change) => {
    const member = given.find(({ name }) => name === change.machine)
    const names =
      change.kind === 'flags'
        ? Object.keys(change.flags)
        : change.kind === 'url'
          ? [change.flag]
          : []
    return member === undefined ? [] : names.map((flag) => ({ member, flag }))
  })
  const [setting] = [
    ...flags.flatMap(({ member, flag }) => getSetting(member, flag) ?? []),
    ...flags.flatMap(({ member, flag }) => getSetting(member, REQUIRED_BY[flag] ?? flag) ?? []),
  ]
  return (setting ?? given.find(({ name }) => machines.includes(name)) ?? given[0])?.at ?? null
}
