import { decodeContent } from '../../base/go/decode-content.ts'
import { formatGoYamlV1Error, type GoYamlError } from '../../base/go/yaml-error.ts'
import { parseGoYaml } from '../../base/go/yaml-parse.ts'
import { createSourceText, lineCount, locationAt } from '../../base/text/source.ts'
import {
  boolField,
  decodeWithSchema,
  stringField,
  stringListField,
  structField,
  structListField,
  type TypedStruct,
} from './decode.ts'
import { CLOUD_CONFIG_SCHEMA } from './schema.ts'

/** A parsed cloud-config. Omitted keys have their zero values. */
export interface CloudConfig {
  readonly hostname: string
  readonly sshAuthorizedKeys: readonly string[]
  readonly users: readonly {
    readonly name: string
    readonly hasPassword: boolean
    readonly groups: readonly string[]
    readonly sshAuthorizedKeys: readonly string[]
  }[]
  readonly writeFiles: readonly FileConfig[]
  readonly manageEtcHosts: string
  readonly units: readonly UnitConfig[]
  /** Raw options. `drop-in.ts` converts them to environment variables. */
  readonly etcd: TypedStruct
  readonly etcd2: TypedStruct
  readonly fleet: TypedStruct
  readonly flannel: TypedStruct
  readonly locksmith: TypedStruct
  readonly oem: TypedStruct
  readonly update: UpdateConfig
}

export interface UnitConfig {
  readonly name: string
  readonly mask: boolean
  readonly enable: boolean
  readonly runtime: boolean
  readonly content: string
  /** Not validated here; see `UNIT_COMMAND_NAMES`. */
  readonly command: string
  readonly dropIns: readonly { readonly name: string; readonly content: string }[]
}

export interface FileConfig {
  readonly path: string
  /** The content after decoding according to `encoding`. */
  readonly content: string
  readonly owner: string
  /** Unparsed, e.g. "0644". Empty if omitted. */
  readonly permissions: string
}

export interface UpdateConfig {
  readonly rebootStrategy: string
  readonly group: string
  readonly server: string
}

export type CloudConfigResult =
  | { readonly kind: 'parsed'; readonly config: CloudConfig }
  | {
      readonly kind: 'failed'
      /** The error from coreos-cloudinit, e.g. "YAML error: line 4: did not find expected key". */
      readonly message: string
      /** 1-based line number; 0 if unknown. */
      readonly line: number
    }

/** Applied in place of user-data that is empty or rejected. */
export const EMPTY_CLOUD_CONFIG: CloudConfig = toCloudConfig(
  { kind: 'struct', fields: new Map() },
  [],
)

/**
 * Parses a cloud-config. The `#cloud-config` header needs no special handling because it is a YAML
 * comment.
 *
 * Source: coreos-cloudinit 1.14, config/config.go, NewCloudConfig.
 */
export function parseCloudConfig(text: string): CloudConfigResult {
  const document = parseGoYaml(text)
  if (document.kind === 'failed') {
    return {
      kind: 'failed',
      message: formatGoYamlV1Error(document),
      line: editorLine(text, document),
    }
  }
  const { value: typed, problem } = decodeWithSchema(document, CLOUD_CONFIG_SCHEMA)
  if (problem !== undefined) return { kind: 'failed', message: `YAML error: ${problem}`, line: 0 }
  const files: FileConfig[] = []
  for (const file of structListField(typed, 'write_files')) {
    const decoded = decodeContent(stringField(file, 'content'), stringField(file, 'encoding'))
    if (decoded.kind === 'failed') return { kind: 'failed', message: decoded.problem, line: 0 }
    files.push({
      path: stringField(file, 'path'),
      content: decoded.content,
      owner: stringField(file, 'owner'),
      permissions: stringField(file, 'permissions'),
    })
  }
  return { kind: 'parsed', config: toCloudConfig(typed, files) }
}

/** Returns the 1-based line of a YAML error, or 0 if it is unknown. */
function editorLine(text: string, failure: GoYamlError): number {
  if (failure.at === undefined) return 0
  const source = createSourceText('', text)
  return Math.min(locationAt(source, failure.at.index).line, lineCount(source))
}

/** Returns the groups of a user of a cloud-config or of Ignition. */
export const listGroups = (user: TypedStruct): readonly string[] =>
  [stringField(user, 'primary_group'), ...stringListField(user, 'groups')].filter(Boolean)

function toCloudConfig(typed: TypedStruct, writeFiles: readonly FileConfig[]): CloudConfig {
  const coreos = structField(typed, 'coreos')
  const update = structField(coreos, 'update')
  return {
    hostname: stringField(typed, 'hostname'),
    sshAuthorizedKeys: stringListField(typed, 'ssh_authorized_keys'),
    users: structListField(typed, 'users').map((user) => ({
      name: stringField(user, 'name'),
      hasPassword: stringField(user, 'passwd') !== '',
      groups: listGroups(user),
      sshAuthorizedKeys: stringListField(user, 'ssh_authorized_keys'),
    })),
    writeFiles,
    manageEtcHosts: stringField(typed, 'manage_etc_hosts'),
    units: structListField(coreos, 'units').map(toUnit),
    etcd: structField(coreos, 'etcd'),
    etcd2: structField(coreos, 'etcd2'),
    fleet: structField(coreos, 'fleet'),
    flannel: structField(coreos, 'flannel'),
    locksmith: structField(coreos, 'locksmith'),
    oem: structField(coreos, 'oem'),
    update: {
      rebootStrategy: stringField(update, 'reboot_strategy'),
      group: stringField(update, 'group'),
      server: stringField(update, 'server'),
    },
  }
}

function toUnit(unit: TypedStruct): UnitConfig {
  return {
    name: stringField(unit, 'name'),
    mask: boolField(unit, 'mask'),
    enable: boolField(unit, 'enable'),
    runtime: boolField(unit, 'runtime'),
    content: stringField(unit, 'content'),
    command: stringField(unit, 'command'),
    dropIns: structListField(unit, 'drop_ins').map((dropIn) => ({
      name: stringField(dropIn, 'name'),
      content: stringField(dropIn, 'content'),
    })),
  }
}
