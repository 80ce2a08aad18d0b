// `etcdsim diagnose`: boots the cluster that deployment files describe, and explains what is wrong.
//
// 1. `formats.ts` recognizes each file, and `import.ts` passes it to an importer in `importers/`.
// An importer is a pure function from text to `Member`s. It interprets no template, and only the
// simplest shell commands. 2. `topology.ts` adds the members that the files only mention, and gives
// every member an address. 3. `to-scenario.ts` turns them into a scenario, without passwords
// (`base/text/redact.ts`). 4. `diagnose.ts` runs it and maps each cause and fix back to a file and
// line. For a healthy cluster, `restarts.ts` tries restarts.
//
// The report lists the assumptions that were made where the files say nothing, and the limits of
// the verdict: the parts of the files that are not simulated (`limits.ts`).

import type { ConfigChange } from '../../analysis/diagnosis/fixes/fix.ts'
import { type Issue, SimError } from '../../base/errors.ts'
import { mayHaveSecret, redactText } from '../../base/text/redact.ts'
import { issueAt, type SourceText } from '../../base/text/source.ts'

/** A line of an input file, counted from 1. */
export interface Position {
  readonly source: SourceText
  readonly line: number
}

export const formatPosition = ({ source, line }: Position): string => `${source.file}:${line}`

export const lineChange = (
  { source, line }: Position,
  find: string,
  put: string,
): ConfigChange => ({ kind: 'line', file: source.file, line, find, put })

/** An argument or a value, after variable expansion, and where it is written. */
export interface Word {
  readonly text: string
  readonly at: Position
}

/** One etcd server, as a file describes it. */
export interface Member {
  /**
   * The name of the member's Compose service or Kubernetes pod. Null if its only name is etcd's
   * `--name`.
   */
  readonly name: string | null
  readonly at: Position
  readonly platform: Platform
  /** Null if the member uses the network of its host. */
  readonly container: Container | null
  readonly args: readonly Word[]
  readonly env: ReadonlyMap<string, Word>
  /** The file that `--config-file` names. */
  readonly configFile: { readonly path: string; readonly source: SourceText } | null
  /** The tag of the container image, or null if the file names no version. */
  readonly imageTag: string | null
  /** The directories that outlive the container. Null if the member uses the disk of its host. */
  readonly volumes: readonly string[] | null
  /** The working directory of the container. Undefined if it is not known. */
  readonly workingDir?: string | undefined
  /** True if the platform never starts the member; see `Obstacle`. */
  readonly isHeldBack?: boolean
}

/**
 * The system that starts a member. The kind `assumed` marks a member that no file describes, and
 * that was added to complete the cluster.
 */
export interface Platform {
  readonly kind: 'compose' | 'kubernetes' | 'static-pod' | 'systemd' | 'user-data' | 'assumed'
}

/** The network identity of a container. */
export interface Container {
  /** The host names that resolve to the container. */
  readonly hostnames: readonly string[]
  /** The IP address. Null if the platform chooses it and the configuration cannot refer to it. */
  readonly address: string | null
  /** The container's port for each port that is published on the host. */
  readonly ports: ReadonlyMap<string, string>
}

/**
 * The names of the obstacles. `docs/reference/diagnoses.md` lists them together with the names of
 * the diagnosis rules.
 */
export const OBSTACLE_NAMES = [
  'address-not-local',
  'host-port-conflict',
  'missing-backslash',
  'no-pod-dns-names',
  'no-root-password',
  'ordered-start',
  'probe-port-closed',
  'separate-networks',
  'shared-data-dir',
  'too-few-replicas',
  'too-many-replicas',
  'unexpanded-variable',
  'unready-pods-not-published',
] as const

/** A mistake in how the platform runs etcd, which etcd's own configuration does not show. */
export interface Obstacle {
  readonly name: (typeof OBSTACLE_NAMES)[number]
  readonly at: Position
  readonly cause: string
  /** How to remove the obstacle, in one sentence. */
  readonly fix: string
  /**
   * The edit that `fix` describes. Absent if the edit needs information that is not in the files.
   */
  readonly changes?: readonly ConfigChange[]
  /** True if the obstacle makes the deployment unhealthy even when its members serve requests. */
  readonly isFatal?: boolean
}

/** A part of the files that is not simulated. */
export interface Limit {
  readonly at: Position
  /**
   * What is not simulated, as a noun phrase such as "the preStop hook". It never quotes a command,
   * because a command may contain a password.
   */
  readonly subject: string
  /** True if the part that is not simulated could change what happens when a member restarts. */
  readonly affectsRestarts: boolean
  /**
   * The names of the diagnoses that could be false alarms, because the part that is not simulated
   * might prevent those failures in reality.
   */
  readonly mayPrevent: readonly string[]
}

/** The members that an importer finds, with the assumptions, obstacles and limits of their files. */
export interface Deployment {
  readonly members: readonly Member[]
  /** What the importer assumed where the files say nothing, as complete sentences. */
  readonly assumptions: readonly string[]
  readonly obstacles: readonly Obstacle[]
  readonly limits: readonly Limit[]
}

export interface ImportOptions {
  /** Returns a file that `from` refers to by a relative path, or undefined if there is none. */
  readonly readRelative: (from: SourceText, path: string) => SourceText | undefined
}

export const mergeDeployments = (parts: readonly Partial<Deployment>[]): Deployment => ({
  members: parts.flatMap(({ members = [] }) => members),
  assumptions: [...new Set(parts.flatMap(({ assumptions = [] }) => assumptions))],
  obstacles: parts.flatMap(({ obstacles = [] }) => obstacles),
  limits: parts.flatMap(({ limits = [] }) => limits),
})

/** Rejects input that cannot be turned into etcd's flags. `hint` says what is needed instead. */
export function throwNotUnderstood(
  { source, line }: Position,
  message: string,
  hint: string,
): never {
  const issue = { code: 'DEPLOYMENT_NOT_UNDERSTOOD', message: redactText(message), hint }
  throw new SimError([redactIssue(issueAt(source, { line, column: 1 }, issue), source)])
}

/**
 * Removes passwords from an issue's message. Also removes the issue's source excerpt if the file
 * may contain a password.
 */
export function redactIssue(issue: Issue, { text }: SourceText): Issue {
  const { excerpt: _, ...withoutExcerpt } = issue
  return mayHaveSecret(text) ? { ...withoutExcerpt, message: redactText(issue.message) } : issue
}
