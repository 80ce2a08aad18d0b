import { hashToHexId } from '../../base/hash.ts'
import type { Image } from '../image/image.ts'

/** A machine's attributes according to its platform's metadata service. */
export interface MachineMetadata {
  /** Null if the platform does not provide the address. */
  readonly privateIpv4: string | null
  readonly publicIpv4: string | null
  readonly hostname: string
}

/**
 * Variables by datasource, without the `COREOS_` prefix. The values `private`, `public`, `host`,
 * `public-host` and `instance` are placeholders for the machine's attributes.
 */
const PLATFORMS: ReadonlyMap<string, string> = new Map([
  [
    'ec2-metadata-service',
    `EC2_IPV4_LOCAL=private EC2_IPV4_PUBLIC=public EC2_HOSTNAME=host EC2_REGION=us-east-1
    EC2_AVAILABILITY_ZONE=us-east-1a EC2_INSTANCE_ID=instance EC2_INSTANCE_TYPE=t3.small
    EC2_PUBLIC_HOSTNAME=public-host`,
  ],
  ['gce-metadata-service', 'GCE_IP_LOCAL_0=private GCE_IP_EXTERNAL_0=public GCE_HOSTNAME=host'],
  ['waagent', 'AZURE_IPV4_DYNAMIC=private AZURE_IPV4_VIRTUAL=public'],
  [
    'digitalocean-metadata-service',
    `DIGITALOCEAN_IPV4_PRIVATE_0=private DIGITALOCEAN_IPV4_PUBLIC_0=public
    DIGITALOCEAN_HOSTNAME=host`,
  ],
  [
    'packet-metadata-service',
    'PACKET_IPV4_PRIVATE_0=private PACKET_IPV4_PUBLIC_0=public PACKET_HOSTNAME=host',
  ],
])

/** Variables reserved for a user-supplied metadata agent. */
const CUSTOM = 'CUSTOM_PRIVATE_IPV4=private CUSTOM_PUBLIC_IPV4=public CUSTOM_HOSTNAME=host'

/**
 * Returns the OEM ID argument, the only one that conditions test here; empty on unknown platforms.
 */
export function kernelCommandLine(datasource: string): string {
  const id = PLATFORMS.get(datasource)?.split('_')[0]
  return id === undefined ? '' : `flatcar.oem.id=${id.toLowerCase()}`
}

/** Afterburn's program names. Any other program is treated as a user-supplied agent. */
const AGENTS = new Set(['coreos-metadata', 'afterburn'])

/**
 * Returns the environment file that `program` writes, or undefined if Afterburn does not support
 * the platform. Only a user-supplied agent writes `COREOS_CUSTOM_*`. Missing addresses are omitted.
 *
 * @param isRead - Returns true if the user-data has a variable whose name ends so.
 *
 * Source: Afterburn 5.4, docs/usage/attributes.md; Flatcar's coreos-metadata.service.
 */
export function metadataFile(
  program: string,
  datasource: string,
  { privateIpv4, publicIpv4, hostname }: MachineMetadata,
  prefix: Image['metadata']['prefix'],
  isRead: (suffix: string) => boolean,
): string | undefined {
  const instanceId = `i-0${hashToHexId(`instance ${hostname}`).slice(0, 16)}`
  const values = new Map([
    ['private', privateIpv4],
    ['public', publicIpv4],
    ['host', hostname],
    // etcd's environment is part of a run's fingerprint, so these two appear only where they are read.
    ['public-host', isRead('_PUBLIC_HOSTNAME') ? publicIpv4 && hostname : null],
    ['instance', isRead('_INSTANCE_ID') ? instanceId : 'i-0a1b2c3d4e5f60718'],
  ])
  const lines = variablesOf(program, datasource)?.flatMap(([name, value]) => {
    const text = values.has(value) ? values.get(value) : value
    // Flatcar renames Afterburn's variables to those of its predecessor.
    const own = prefix === 'COREOS' ? name : name.replace('EC2', 'AWS').replace('GCE', 'GCP')
    return text === null ? [] : [`${prefix}_${own}=${text}\n`]
  })
  return lines?.join('')
}

function variablesOf(
  program: string,
  datasource: string,
): readonly (readonly [string, string])[] | undefined {
  const text = AGENTS.has(program) ? PLATFORMS.get(datasource) : CUSTOM
  return text?.split(/\s+/).map((entry) => {
    const [name = '', value = ''] = entry.split('=')
    return [name, value]
  })
}

/**
 * Evaluates `ConditionKernelCommandLine=`: all regular conditions must hold, and at least one
 * triggering condition (prefix `|`) if there are any.
 */
export function meetsConditions(conditions: readonly string[], commandLine: string): boolean {
  const words = new Set(commandLine.split(' '))
  const isMet = (condition: string): boolean => {
    const [, , not = '', word = ''] = /^(\|?)(!?)(.*)$/.exec(condition) ?? []
    return words.has(word) !== (not === '!')
  }
  const triggers = conditions.filter((condition) => condition.startsWith('|'))
  const plain = conditions.filter((condition) => !condition.startsWith('|'))
  return plain.every(isMet) && (triggers.length === 0 || triggers.some(isMet))
}
