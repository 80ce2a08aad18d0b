/** What a platform's metadata service tells of a machine. */
export interface MachineMetadata {
  /** Null: the platform tells none. */
  readonly privateIpv4: string | null
  readonly publicIpv4: string | null
  readonly hostname: string
}

/** The unit that asks for metadata, and the two names of the file that it writes. */
export const METADATA_UNIT = 'coreos-metadata.service'
export const METADATA_FILES = ['/run/metadata/flatcar', '/run/metadata/coreos'] as const

/** Each platform's variables by the name of its datasource, without the `COREOS_` before them. */
const PLATFORMS: ReadonlyMap<string, string> = new Map([
  [
    'ec2-metadata-service',
    `EC2_IPV4_LOCAL=private EC2_IPV4_PUBLIC=public EC2_HOSTNAME=host EC2_REGION=us-east-1
    EC2_AVAILABILITY_ZONE=us-east-1a EC2_INSTANCE_ID=i-0a1b2c3d4e5f60718 EC2_INSTANCE_TYPE=t3.small`,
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

/** The names that are reserved for a site's own program. */
const CUSTOM = 'CUSTOM_PRIVATE_IPV4=private CUSTOM_PUBLIC_IPV4=public CUSTOM_HOSTNAME=host'

/** The kernel command line of a machine as far as conditions look at it; empty on other platforms. */
export function kernelCommandLine(datasource: string): string {
  const id = PLATFORMS.get(datasource)?.split('_')[0]
  return id === undefined ? '' : `flatcar.oem.id=${id.toLowerCase()}`
}

/** Programs that are Afterburn itself; whatever else a drop-in names is taken for a site's own. */
const AGENTS = new Set(['coreos-metadata', 'afterburn'])

/**
 * The file that the metadata unit's program writes; undefined when it knows no such platform.
 *
 * Afterburn never writes a name of `COREOS_CUSTOM_*`: those are what a site's own program writes, which a
 * drop-in puts in its place. What the platform does not tell is left out.
 *
 * Source: Afterburn 5.4, providers and docs/usage/attributes.md; coreos-metadata.service of Flatcar.
 */
export function metadataFile(
  program: string,
  datasource: string,
  { privateIpv4, publicIpv4, hostname }: MachineMetadata,
): string | undefined {
  const values = new Map([
    ['private', privateIpv4],
    ['public', publicIpv4],
    ['host', hostname],
  ])
  const lines = variablesOf(program, datasource)?.flatMap(([name, value]) => {
    const text = values.has(value) ? values.get(value) : value
    return text === null ? [] : [`${name}=${text}\n`]
  })
  return lines?.join('')
}

/** The variables that `metadataFile` may write; none for a platform that is not known. */
export function metadataNames(program: string, datasource: string): readonly string[] {
  return (variablesOf(program, datasource) ?? []).map(([name]) => name)
}

function variablesOf(
  program: string,
  datasource: string,
): readonly (readonly [string, string])[] | undefined {
  const text = AGENTS.has(program) ? PLATFORMS.get(datasource) : CUSTOM
  return text?.split(/\s+/).map((entry) => {
    const [name = '', value = ''] = entry.split('=')
    return [`COREOS_${name}`, value]
  })
}

/** Whether a machine meets `ConditionKernelCommandLine=`: all plain ones, and one of those with a bar. */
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
