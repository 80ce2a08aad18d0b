import { variableOf } from '../../../base/text/flag-variable.ts'
import type { SourceText } from '../../../base/text/source.ts'
import { isButane, looksLikeIgnition } from '../../../machine/cloudinit/user-data.ts'
import { lintButane } from '../../../machine/lint/butane.ts'
import {
  type Deployment,
  type Limit,
  type Member,
  throwNotUnderstood,
  type Word,
} from '../deployment.ts'
import { detectFormat } from '../formats.ts'
import { createSetupLimit } from '../limits.ts'
import { findLine } from './environment.ts'
import { findUnitLimits } from './host.ts'

/** The settings that determine a machine's address and which other members exist. */
const TOPOLOGY_FLAGS = [
  'name',
  'listen-peer-urls',
  'listen-client-urls',
  'initial-advertise-peer-urls',
  'advertise-client-urls',
  'initial-cluster',
  'initial-cluster-state',
  'initial-cluster-token',
  'discovery',
  'discovery-srv',
  'discovery-token',
  'discovery-endpoints',
]

/**
 * The number of machines to simulate when the only input is one user-data file with a discovery
 * URL.
 */
const DISCOVERY_SIZE = 3

/**
 * Imports cloud-config, Butane or Ignition. The simulated machine is provisioned with the file
 * itself, so `args` and `env` hold only the settings that are needed to lay out the cluster.
 *
 * @param isOnlyFile If true, a file with a discovery URL and address variables provisions several machines.
 */
export function importUserData(source: SourceText, isOnlyFile: boolean): Deployment {
  if (detectFormat(source.text) === 'butane') validateButane(source)
  const settings = TOPOLOGY_FLAGS.flatMap((flag) => findSetting(source, flag) ?? [])
  const args = settings
    .filter(({ isVariable }) => !isVariable)
    .map(({ flag, text, at }): Word => ({ text: `--${flag}=${text}`, at }))
  const variables = settings.filter(({ isVariable }) => isVariable)
  const member: Member = {
    name: null,
    at: findLine(source, (line) =>
      /^\s*(etcd2?:|-?\s*name:\s*["']?etcd[\w-]*\.service)/.test(line),
    ) ?? { source, line: 1 },
    platform: { kind: 'user-data' },
    container: null,
    args,
    env: new Map(variables.map(({ flag, text, at }) => [variableOf(flag), { text, at }])),
    configFile: null,
    imageTag: findVersion(source.text),
    volumes: null,
  }
  const usesDiscovery = settings.some(({ flag }) => /^discovery(-token)?$/.test(flag))
  const isShared = isOnlyFile && usesDiscovery && /\$\{?\w*(ipv4|IPV4)/.test(source.text)
  return {
    members: isShared
      ? Array.from({ length: DISCOVERY_SIZE }, (_, index) => ({ ...member, name: `m${index + 1}` }))
      : [member],
    assumptions: isShared ? [`${DISCOVERY_SIZE} machines boot with ${source.file}.`] : [],
    obstacles: [],
    limits: [...findUnitLimits(source), ...findExternalContent(source)],
  }
}

/** Rejects a Butane config that may be valid, but that etcdsim cannot translate. */
function validateButane(source: SourceText): void {
  const declaresVersion = /^variant: *\S/m.test(source.text) && /^version: *\S/m.test(source.text)
  const issue = lintButane(source.file, source.text).find(
    ({ code }) =>
      /_(LOCAL_FILE|CONTAINER_LINUX_CONFIG)$/.test(code) ||
      (declaresVersion && /_(VARIANT|VERSION)$/.test(code)),
  )
  if (issue !== undefined)
    throwNotUnderstood({ source, line: issue.line ?? 1 }, issue.message, issue.hint)
}

/** Finds downloads and Quadlet files, either of which may provide etcd or its settings. */
function findExternalContent(source: SourceText): readonly Limit[] {
  return source.text.split('\n').flatMap((text, index) => {
    const at = { source, line: index + 1 }
    if (/^[^#]*\bsource"?: *["']?(https?|s3|gs|tftp|arn):/.test(text))
      return createSetupLimit(at, 'the download')
    return /^[^#]*\/containers\/systemd\//.test(text)
      ? createSetupLimit(at, 'the Quadlet file')
      : []
  })
}

/** Finds `--flag=value`, `--flag value`, `ETCD_FLAG=value` or, under `coreos.etcd`, `flag: value`. */
function findSetting(source: SourceText, flag: string) {
  const variable = variableOf(flag)
  // Every unit in user-data also has a `name:` key. Skip values that end in a unit type, such as
  // `.service`.
  const key = `^ +${flag.replaceAll('-', '[-_]')}: +(?!\\S+\\.[a-z]+["']?\\s*$(?<=^ +name:.*))`
  const pattern = new RegExp(
    `(?:\\s--?${flag}[= ]|\\b${variable}=|${key})\\\\?["']?([^\\s"'\\\\]+)`,
  )
  const at = findLine(source, (line) => pattern.test(line))
  const [match = '', text = ''] =
    pattern.exec(source.text.split('\n')[(at?.line ?? 0) - 1] ?? '') ?? []
  return at && { flag, text, at, isVariable: match.startsWith(variable) }
}

function findVersion(text: string): string | null {
  const tag = /(?:\/etcd:|ETCD_IMAGE_TAG=["']?)(v?\d[\w.-]*)/.exec(text)?.[1]
  if (tag !== undefined) return tag
  // Assume the etcd version that Flatcar ships.
  if (isButane(text) || looksLikeIgnition(text) || text.includes('etcd-member')) return '3.5'
  return /^\s+etcd2\b|etcd2\.service/m.test(text) ? '2' : '0.4'
}
