import { type ButaneType, defineField, listType, stringType, structType } from './butane-type.ts'

export const TEXT: ButaneType = stringType()
export const INT: ButaneType = { kind: 'int' }
export const BOOL: ButaneType = { kind: 'bool' }
export const TEXTS = listType(TEXT)
const REQUIRED = { presence: 'required' } as const
const PLAIN = { presence: 'plain' } as const

export const RESOURCE = structType('Resource', [
  defineField('compression', TEXT),
  defineField(
    'http_headers',
    listType(
      structType('HTTPHeader', [defineField('name', TEXT, REQUIRED), defineField('value', TEXT)]),
      'HTTPHeaders',
    ),
    { since: 2 },
  ),
  defineField('source', TEXT),
  defineField('inline', TEXT),
  defineField('local', TEXT, { since: 2 }),
  defineField('verification', structType('Verification', [defineField('hash', TEXT)])),
])

const OWNER = [defineField('id', INT), defineField('name', TEXT)]
const GROUP = defineField('group', structType('NodeGroup', OWNER))
const USER = defineField('user', structType('NodeUser', OWNER))
const NODE = [GROUP, defineField('overwrite', BOOL), defineField('path', TEXT, REQUIRED), USER]

const DIRECTORY = structType('Directory', [...NODE, defineField('mode', INT)])
const FILE = structType('File', [
  ...NODE,
  defineField('append', listType(RESOURCE)),
  defineField('contents', RESOURCE),
  defineField('mode', INT),
])
const LINK = structType('Link', [...NODE, defineField('hard', BOOL), defineField('target', TEXT)])

const PARTITION = structType('Partition', [
  defineField('guid', TEXT),
  defineField('label', TEXT),
  defineField('number', INT, PLAIN),
  defineField('resize', BOOL, { since: 3 }),
  defineField('should_exist', BOOL),
  defineField('size_mib', INT),
  defineField('start_mib', INT),
  defineField('type_guid', TEXT),
  defineField('wipe_partition_entry', BOOL),
])
const DISK = structType('Disk', [
  defineField('device', TEXT, REQUIRED),
  defineField('partitions', listType(PARTITION)),
  defineField('wipe_table', BOOL),
])
const FILESYSTEM = structType('Filesystem', [
  defineField('device', TEXT, REQUIRED),
  defineField('format', TEXT),
  defineField('label', TEXT),
  defineField('mount_options', TEXTS, { since: 2 }),
  defineField('options', TEXTS),
  defineField('path', TEXT),
  defineField('uuid', TEXT),
  defineField('wipe_filesystem', BOOL),
  defineField('with_mount_unit', BOOL, { since: 2 }),
])
const TANG = structType('Tang', [
  defineField('advertisement', TEXT, { since: 5 }),
  defineField('thumbprint', TEXT),
  defineField('url', TEXT, PLAIN),
])
const CLEVIS = structType('Clevis', [
  defineField(
    'custom',
    structType('ClevisCustom', [
      defineField('config', TEXT),
      defineField('needs_network', BOOL),
      defineField('pin', TEXT),
    ]),
  ),
  defineField('tang', listType(TANG)),
  defineField('threshold', INT),
  defineField('tpm2', BOOL),
])
const LUKS = structType('Luks', [
  defineField('cex', structType('Cex', [defineField('enabled', BOOL)]), { since: 6 }),
  defineField('clevis', CLEVIS),
  defineField('device', TEXT),
  defineField('discard', BOOL, { since: 5 }),
  defineField('key_file', RESOURCE),
  defineField('label', TEXT),
  defineField('name', TEXT, REQUIRED),
  defineField('open_options', TEXTS, { since: 5 }),
  defineField('options', listType(stringType('LuksOption', 4))),
  defineField('uuid', TEXT),
  defineField('wipe_volume', BOOL),
])
const RAID = structType('Raid', [
  defineField('devices', listType(stringType('Device'))),
  defineField('level', TEXT),
  defineField('name', TEXT, REQUIRED),
  defineField('options', listType(stringType('RaidOption', 4))),
  defineField('spares', INT),
])
const STORAGE = structType('Storage', [
  defineField('directories', listType(DIRECTORY)),
  defineField('disks', listType(DISK)),
  defineField('files', listType(FILE)),
  defineField('filesystems', listType(FILESYSTEM)),
  defineField('links', listType(LINK)),
  defineField('luks', listType(LUKS), { since: 3 }),
  defineField('raid', listType(RAID)),
  defineField(
    'trees',
    listType(structType('Tree', [defineField('local', TEXT), defineField('path', TEXT)])),
    { since: 2 },
  ),
])

const PASSWD = structType('Passwd', [
  defineField(
    'groups',
    listType(
      structType('PasswdGroup', [
        defineField('gid', INT),
        defineField('name', TEXT, REQUIRED),
        defineField('password_hash', TEXT),
        defineField('should_exist', BOOL, { since: 3 }),
        defineField('system', BOOL),
      ]),
    ),
  ),
  defineField(
    'users',
    listType(
      structType('PasswdUser', [
        defineField('gecos', TEXT),
        defineField('groups', listType(stringType('Group'))),
        defineField('home_dir', TEXT),
        defineField('name', TEXT, REQUIRED),
        defineField('no_create_home', BOOL),
        defineField('no_log_init', BOOL),
        defineField('no_user_group', BOOL),
        defineField('password_hash', TEXT),
        defineField('primary_group', TEXT),
        defineField('ssh_authorized_keys', listType(stringType('SSHAuthorizedKey'))),
        defineField('ssh_authorized_keys_local', TEXTS, { since: 5 }),
        defineField('shell', TEXT),
        defineField('should_exist', BOOL, { since: 3 }),
        defineField('system', BOOL),
        defineField('uid', INT),
      ]),
    ),
  ),
])

const DROP_IN = structType('Dropin', [
  defineField('contents', TEXT),
  defineField('contents_local', TEXT, { since: 5 }),
  defineField('name', TEXT, REQUIRED),
])
const SYSTEMD = structType('Systemd', [
  defineField(
    'units',
    listType(
      structType('Unit', [
        defineField('contents', TEXT),
        defineField('contents_local', TEXT, { since: 5 }),
        defineField('dropins', listType(DROP_IN)),
        defineField('enabled', BOOL),
        defineField('mask', BOOL),
        defineField('name', TEXT, REQUIRED),
      ]),
    ),
  ),
])

const PROXY = structType('Proxy', [
  defineField('http_proxy', TEXT),
  defineField('https_proxy', TEXT),
  defineField('no_proxy', TEXTS),
])
const IGNITION = structType('Ignition', [
  defineField(
    'config',
    structType('IgnitionConfig', [
      defineField('merge', listType(RESOURCE)),
      defineField('replace', RESOURCE),
    ]),
  ),
  defineField('proxy', PROXY, { since: 2 }),
  defineField(
    'security',
    structType('Security', [
      defineField(
        'tls',
        structType('TLS', [defineField('certificate_authorities', listType(RESOURCE))]),
      ),
    ]),
  ),
  defineField(
    'timeouts',
    structType('Timeouts', [
      defineField('http_response_headers', INT),
      defineField('http_total', INT),
    ]),
  ),
])

const ARGUMENTS = listType(stringType('KernelArgument'))

/**
 * The Butane schema for Flatcar, with the generation that introduced each field.
 *
 * Departure: the first release has separate types for file contents and remote configs, which have
 * other names in messages and no `http_headers`. Here they share one type.
 * See `ignition-validation` in docs/fidelity.md.
 * Source: Butane 0.19.0, base/v0_1 to base/v0_6_exp, schema.go; order: Ignition 2.17,
 * config/v3_4/types.
 */
export const BUTANE_SCHEMA = structType('Config', [
  defineField('version', TEXT),
  defineField('variant', TEXT),
  defineField('ignition', IGNITION),
  defineField(
    'kernel_arguments',
    structType('KernelArguments', [
      defineField('should_exist', ARGUMENTS),
      defineField('should_not_exist', ARGUMENTS),
    ]),
    { since: 4 },
  ),
  defineField('passwd', PASSWD),
  defineField('storage', STORAGE),
  defineField('systemd', SYSTEMD),
])

/** The two fields that are decoded first, to select the schema. */
export const COMMON_FIELDS = structType('config.commonFields', [
  defineField('version', TEXT),
  defineField('variant', TEXT),
])
