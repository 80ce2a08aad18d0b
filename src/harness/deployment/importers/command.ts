import {
  type Limit,
  type Obstacle,
  type Position,
  throwNotUnderstood,
  type Word,
} from '../deployment.ts'
import { createSetupLimit } from '../limits.ts'
import { isReadByEtcd } from '../settings.ts'
import { type LookUpVariable, readShellScript, UNKNOWN_VALUE } from './shell.ts'

/** Matches `quay.io/coreos/etcd:v3.5.21`, `bitnami/etcd` and `etcd-amd64:3.5.15-0@sha256:...`. */
const ETCD_IMAGE = /(?:^|\/)etcd(?:-(?:amd64|arm64|development))?(?::([^@/]+))?(?:@.*)?$/

export const isEtcdImage = (image: string): boolean => ETCD_IMAGE.test(image)

/** Returns `latest` for an etcd image without a tag, and null for any other image. */
export function findImageTag(image: string): string | null {
  const match = ETCD_IMAGE.exec(image)
  return match === null ? null : (match[1] ?? 'latest')
}

export const baseName = (path: string): string => path.replace(/^.*[/\\]/, '')

const SHELLS = /^(?:(?:ba|da|a|z)?sh|.*\.sh)$/
/** Matches `etcd` as a command in a script, but not `etcdctl` or `http://etcd:2379`. */
const RUNS_ETCD = /(?:^|[\s;&|]|bin\/)etcd(?:\s+(?:-|\\|\$)|\s*$)/m

/** Programs that run the rest of their command line. */
const WRAPPERS = /^(?:env|nice|ionice|chrt|taskset|numactl|tini|dumb-init|gosu|su-exec)$/

/** Removes a wrapper such as `ionice -c2` from the front of a command that runs etcd or a shell. */
function skipWrapper(command: readonly Word[]): readonly Word[] {
  if (!WRAPPERS.test(baseName(command[0]?.text ?? ''))) return command
  // In `gosu etcd etcd`, the first `etcd` is a user.
  const start = command.findIndex(
    ({ text }, index) =>
      (baseName(text) === 'etcd' || SHELLS.test(baseName(text))) &&
      baseName(command[index + 1]?.text ?? '') !== 'etcd',
  )
  return command.slice(Math.max(start, 0))
}

/**
 * Whether a command runs the etcd server, directly or through a shell.
 *
 * @param command The program and its arguments, or only arguments if the image supplies the program.
 */
export function runsEtcd(command: readonly Word[], image: string): boolean {
  const [first, ...args] = skipWrapper(command)
  if (first === undefined || first.text.startsWith('-')) return isEtcdImage(image)
  const program = baseName(first.text)
  // `etcd gateway` and `etcd grpc-proxy` are not members.
  if (program === 'etcd') return !/^(gateway|grpc-proxy)$/.test(args[0]?.text ?? '')
  const isScript = command.some(({ text }) => /\.sh$/.test(text))
  return (
    SHELLS.test(program) &&
    (args.some(({ text }) => RUNS_ETCD.test(text)) || (isScript && isEtcdImage(image)))
  )
}

/**
 * Returns the arguments and variables that etcd gets from a command for which `runsEtcd` is true.
 *
 * @throws {SimError} DEPLOYMENT_NOT_UNDERSTOOD if the arguments depend on a script that is too
 * complex to interpret.
 */
export function readLaunch(
  command: readonly Word[],
  env: ReadonlyMap<string, Word>,
  lookUp: LookUpVariable,
): { readonly args: readonly Word[]; readonly env: ReadonlyMap<string, Word> } {
  const inner = skipWrapper(command)
  const assignments = command.slice(0, command.length - inner.length).flatMap(({ text, at }) => {
    const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(text) ?? []
    return name === undefined ? [] : [[name, { text: value, at }] as const]
  })
  const variables = new Map([...env, ...assignments])
  const [first, ...args] = inner
  if (first === undefined || first.text.startsWith('-')) return { args: inner, env: variables }
  if (baseName(first.text) === 'etcd') return { args, env: variables }
  const [option, script] = args.slice(-2)
  if (script === undefined || !/^-\w*c\w*$/.test(option?.text ?? '')) throwShell(first.at)
  const { words, exported } = readShellScript(script.text, lookUp) ?? throwShell(first.at)
  const toWord = (text: string, written = text.replace(/=.*/s, '=')): Word => {
    const at = findFrom(script.at, written)
    return text.includes(UNKNOWN_VALUE) ? throwShell(at) : { text, at }
  }
  for (const [name, value] of exported)
    if (isReadByEtcd(name)) variables.set(name, toWord(value, `${name}=`))
  const started = words.map((text) => toWord(text))
  return runsEtcd(started, '') ? readLaunch(started, variables, lookUp) : throwShell(first.at)
}

/** Returns the first line at or after `start` that contains `text`, or else `start`. */
function findFrom(start: Position, text: string): Position {
  const lines = start.source.text.split('\n').slice(start.line - 1)
  const offset = lines.findIndex((line) => line.includes(text))
  return { ...start, line: start.line + Math.max(offset, 0) }
}

export function throwShell(at: Position): never {
  return throwNotUnderstood(
    at,
    'A shell starts etcd here, and etcdsim interprets only scripts that set variables to known values and run one command.',
    'Pass the flags that the script produces, for example as one file of ETCD_* variables for each member.',
  )
}

/**
 * The variables that Bitnami's start script sets unless they are given.
 * Source: the documentation of the bitnami/etcd image.
 */
const BITNAMI_DEFAULTS = {
  ETCD_DATA_DIR: '/bitnami/etcd/data',
  ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
  ETCD_ADVERTISE_CLIENT_URLS: 'http://127.0.0.1:2379',
}

/** Whether Bitnami's start script runs. Milvus builds its etcd image from Bitnami's. */
const runsBitnamiScript = (image: Word, command: readonly Word[]): boolean =>
  command.length === 0 && /(^|\/)(bitnami\w*|milvusdb)\//.test(image.text)

/** The variable with which Bitnami's start script runs etcd without a root password. */
export const ALLOWS_NO_PASSWORD = 'ALLOW_NONE_AUTHENTICATION'

/**
 * Returns an obstacle if the image's start script exits instead of running etcd.
 *
 * @param env The container's variables. A text of null is a value that the files do not contain.
 */
export function findImageObstacles(
  image: Word,
  command: readonly Word[],
  env: ReadonlyMap<string, { readonly text: string | null }>,
): readonly Obstacle[] {
  const allowance = env.get(ALLOWS_NO_PASSWORD)?.text
  const isAllowed = allowance === null || /^["']?(1|yes|true)["']?$/i.test(allowance ?? '')
  const hasPassword = ['ETCD_ROOT_PASSWORD', 'ETCD_ROOT_PASSWORD_FILE'].some((name) =>
    env.has(name),
  )
  const isBitnami = runsBitnamiScript(image, command) && image.text.includes('bitnami')
  if (!isBitnami || isAllowed || hasPassword) return []
  return [
    {
      name: 'no-root-password',
      at: image.at,
      cause: `The start script of ${image.text} exits unless it has a root password, or is allowed to run without one.`,
      fix: `Set ETCD_ROOT_PASSWORD or, for development only, ${ALLOWS_NO_PASSWORD}=yes.`,
    },
  ]
}

/** The images of the etcd project and of Kubernetes, which run etcd without a start script. */
const PLAIN_IMAGE =
  /(?:^|coreos\/|etcd-development\/|k8s(?:\.gcr)?\.io\/|google.containers\/)etcd\b/

/**
 * Adds the variables that the image's start script sets, if the script is a known one and the
 * command runs it.
 */
export function applyImageDefaults(
  image: Word,
  command: readonly Word[],
  env: ReadonlyMap<string, Word>,
): { readonly env: ReadonlyMap<string, Word>; readonly limits: readonly Limit[] } {
  if (runsBitnamiScript(image, command)) {
    const defaults = Object.entries(BITNAMI_DEFAULTS).map(
      ([name, text]) => [name, { text, at: image.at }] as const,
    )
    const subject = `the start script of ${image.text}`
    return { env: new Map([...defaults, ...env]), limits: [createSetupLimit(image.at, subject)] }
  }
  const usesEntrypoint = command[0]?.text.startsWith('-') ?? true
  if (!usesEntrypoint || PLAIN_IMAGE.test(image.text)) return { env, limits: [] }
  const subject = `the entrypoint of ${image.text}`
  return { env, limits: [createSetupLimit(image.at, subject)] }
}

/**
 * Returns the working directory of one of the etcd project's images, or undefined if it is not
 * known. The directory changed somewhere between 3.5.0 and 3.5.9, and after 3.4.23.
 *
 * Source: etcd v3.5.0, v3.5.9 and v3.6.0, Dockerfile.
 */
export function findImageWorkingDir(image: string): string | undefined {
  const [, minor, patch] = /(?:coreos|development)\/etcd:v3\.(\d+)\.(\d+)/.exec(image) ?? []
  const release = Number(minor) * 100 + Number(patch)
  if (release >= 509) return '/var/lib/etcd'
  return release <= 423 || release === 500 ? '/' : undefined
}

/** Whether a health check's command needs a response from etcd. */
export const runsClient = (command: readonly Word[]): boolean =>
  command.some(({ text }) => /etcdctl(?! version)|curl|wget|health/.test(text))
