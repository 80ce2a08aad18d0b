// The limits of a verdict: the parts of the files that are not simulated and could affect it.

import { DIAGNOSIS_NAMES } from '../../analysis/diagnosis/names.ts'
import type { Deployment, Limit, Member, Position, Word } from './deployment.ts'
import { getSetting, keepsData } from './settings.ts'

/** Returns a limit for a setting that can affect neither the first start nor a restart. */
export const createLimit = (at: Position, subject: string): Limit => ({
  at,
  subject,
  affectsRestarts: false,
  mayPrevent: [],
})

export const createRestartLimit = (at: Position, subject: string): Limit => ({
  ...createLimit(at, subject),
  affectsRestarts: true,
})

/** Returns the limit for a setting that makes additional host names resolve. */
export const createDnsLimit = (at: Position, subject: string): Limit => ({
  ...createLimit(at, subject),
  mayPrevent: ['dns-failure', 'quorum-lost', 'unexplained'],
})

/** Returns the limit for something that may add members, restore data or provide files and settings. */
export const createSetupLimit = (at: Position, subject: string): Limit => ({
  ...createRestartLimit(at, subject),
  mayPrevent: [
    'exec-start-pre-failed',
    'member-not-added',
    'member-not-started',
    'missing-environment-file',
    'missing-program',
    'no-bootstrap-member',
    'no-certificate',
    'no-config-file',
    'unexplained',
  ],
})

/**
 * The diagnoses of command-line errors, which no additional environment variable could prevent.
 */
const COMMAND_LINE_ERRORS: readonly string[] = [
  'flag-env-conflict',
  'flag-of-another-version',
  'invalid-flag-value',
  'unexpected-argument',
  'unknown-flag',
]

/**
 * Returns the limit for environment variables whose source is not among the given files, and which
 * may therefore hold any of etcd's settings.
 */
export const createVariablesLimit = (at: Position, subject: string): Limit => ({
  ...createRestartLimit(at, subject),
  mayPrevent: [...DIAGNOSIS_NAMES, 'no-root-password', 'probe-port-closed'].filter(
    (name) => !COMMAND_LINE_ERRORS.includes(name),
  ),
})

/** Commands that change neither etcd's data nor its settings nor its member list. */
const HARMLESS_COMMAND =
  /^(?:\S*\/)?(?:(?:mkdir|chown|chmod|chcon|restorecon|sleep|echo|true|test|ulimit|umask|set|sysctl|nslookup|getent|ping)\b|(?:docker|podman) (?:pull|stop|kill|rm(?!.* -\w*v))\b)[^>|`]*$/

export const isHarmlessCommand = (command: string): boolean =>
  HARMLESS_COMMAND.test(command) && !command.includes('$(')

/**
 * Returns the limit for a hook or an init container. An empty `command` means that the image's
 * entrypoint runs.
 */
export function createCommandLimit(at: Position, subject: string, command: readonly Word[]): Limit {
  const isHarmless = command
    .map(({ text }) => text)
    .join(' ')
    .replace(/^\S*sh -\w*c ["']?/, '')
    .trim()
    .split(/\s*(?:[;\n]|&&)\s*/)
    .every(isHarmlessCommand)
  return (isHarmless ? createLimit : createSetupLimit)(at, subject)
}

function findWalDirLimits(member: Member): readonly Limit[] {
  const setting = getSetting(member, 'wal-dir')
  return setting?.text ? [createRestartLimit(setting.at, setting.spelling)] : []
}

/** Returns a limit if it is not known whether a member's data directory survives a restart. */
function findDataDirLimits(member: Member): readonly Limit[] {
  const setting = getSetting(member, 'data-dir')
  const { at } = setting ?? member
  if (member.volumes === null && /^(\/var)?\/(tmp|run|dev\/shm)(\/|$)/.test(setting?.text ?? ''))
    return [createRestartLimit(at, 'the removal of temporary directories at a reboot')]
  const subject = "the image's working directory, to which the data directory is relative"
  return keepsData(member) === undefined ? [createRestartLimit(at, subject)] : []
}

/** Returns a limit if the image's release accepts settings that the simulated one rejects. */
function findReleaseLimits({ imageTag, at }: Member): readonly Limit[] {
  const [, major, minor, patch] = /^v?(\d+)\.(\d+)(?:\.(\d+))?/.exec(imageTag ?? '') ?? []
  const limit = createLimit(at, `the flags of etcd ${imageTag}`)
  const isBefore = (minorOf3: number) =>
    major === '2' || (major === '3' && Number(minor) < minorOf3)
  if (isBefore(4)) {
    const mayPrevent = ['flag-env-conflict', 'flag-of-another-version', 'unknown-flag']
    // etcd rejects a host name in a listen URL since 3.2.
    if (isBefore(2)) mayPrevent.push('hostname-in-listen-url')
    return [{ ...limit, mayPrevent }]
  }
  // Later releases of 3.4 have some of the flags of 3.5.
  return major === '3' && minor === '4' && Number(patch) > 23
    ? [{ ...limit, mayPrevent: ['flag-of-another-version'] }]
    : []
}

/** Returns the limits of the importers and of the members' settings, one for each subject. */
export function listLimits(
  { limits, members }: Deployment,
  isVersionForced: boolean,
): readonly Limit[] {
  const all = [
    ...limits,
    ...members.flatMap(findWalDirLimits),
    ...members.flatMap(findDataDirLimits),
    ...(isVersionForced ? [] : members.flatMap(findReleaseLimits)),
  ]
  const keyOf = ({ subject, affectsRestarts }: Limit) => `${subject} ${affectsRestarts}`
  return all.filter((limit) => all.find((other) => keyOf(other) === keyOf(limit)) === limit)
}
