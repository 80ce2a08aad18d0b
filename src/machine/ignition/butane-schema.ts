import { type ButaneType, field, list, struct, text } from './butane-type.ts'

const TEXT: ButaneType = text()
const INT: ButaneType = { kind: 'int' }
const BOOL: ButaneType = { kind: 'bool' }
const TEXTS = list(TEXT)
const REQUIRED = { presence: 'required' } as const
const PLAIN = { presence: 'plain' } as const

const RESOURCE = struct('Resource', [
  field('compression', TEXT),
  field(
    'http_headers',
    list(
      struct('HTTPHeader', [field('name', TEXT, REQUIRED), field('value', TEXT)]),
      'HTTPHeaders',
    ),
    { since: 2 },
  ),
  field('source', TEXT),
  field('inline', TEXT),
  field('local', TEXT, { since: 2 }),
  field('verification', struct('Verification', [field('hash', TEXT)])),
])

const OWNER = [field('id', INT), field('name', TEXT)]
const GROUP = field('group', struct('NodeGroup', OWNER))
const USER = field('user', struct('NodeUser', OWNER))
const NODE = [GROUP, field('overwrite', BOOL), field('path', TEXT, REQUIRED), USER]

const DIRECTORY = struct('Directory', [...NODE, field('mode', INT)])
const FILE = struct('File', [
  ...NODE,
  field('append', list(RESOURCE)),
  field('contents', RESOURCE),
  field('mode', INT),
])
const LINK = struct('Link', [...NODE, field('hard', BOOL), field('target', TEXT)])

const PARTITION = struct('Partition', [
  field('guid', TEXT),
  field('label', TEXT),
  field('number', INT, PLAIN),
  field('resize', BOOL, { since: 3 }),
  field('should_exist', BOOL),
  field('size_mib', INT),
  field('start_mib', INT),
  field('type_guid', TEXT),
  field('wipe_partition_entry', BOOL),
])
const DISK = struct('Disk', [
  field('device', TEXT, REQUIRED),
  field('partitions', list(PARTITION)),
  field('wipe_table', BOOL),
])
const FILESYSTEM = struct('Filesystem', [
  field('device', TEXT, REQUIRED),
  field('format', TEXT),
  field('label', TEXT),
  field('mount_options', TEXTS, { since: 2 }),
  field('options', TEXTS),
  field('path', TEXT),
  field('uuid', TEXT),
  field('wipe_filesystem', BOOL),
  field('with_mount_unit', BOOL, { since: 2 }),
])
const TANG = struct('Tang', [
  field('advertisement', TEXT, { since: 5 }),
  field('thumbprint', TEXT),
  field('url', TEXT, PLAIN),
])
const CLEVIS = struct('Clevis', [
  field(
    'custom',
    struct('ClevisCustom', [
      field('config', TEXT),
      field('needs_network', BOOL),
      field('pin', TEXT),
    ]),
  ),
  field('tang', list(TANG)),
  field('threshold', INT),
  field('tpm2', BOOL),
])
const LUKS = struct('Luks', [
  field('cex', struct('Cex', [field('enabled', BOOL)]), { since: 6 }),
  field('clevis', CLEVIS),
  field('device', TEXT),
  field('discard', BOOL, { since: 5 }),
  field('key_file', RESOURCE),
  field('label', TEXT),
  field('name', TEXT, REQUIRED),
  field('open_options', TEXTS, { since: 5 }),
  field('options', list(text('LuksOption', 4))),
  field('uuid', TEXT),
  field('wipe_volume', BOOL),
])
const RAID = struct('Raid', [
  field('devices', list(text('Device'))),
  field('level', TEXT),
  field('name', TEXT, REQUIRED),
  field('options', list(text('RaidOption', 4))),
  field('spares', INT),
])
const STORAGE = struct('Storage', [
  field('directories', list(DIRECTORY)),
  field('disks', list(DISK)),
  field('files', list(FILE)),
  field('filesystems', list(FILESYSTEM)),
  field('links', list(LINK)),
  field('luks', list(LUKS), { since: 3 }),
  field('raid', list(RAID)),
  field('trees', list(struct('Tree', [field('local', TEXT), field('path', TEXT)])), { since: 2 }),
])

const PASSWD = struct('Passwd', [
  field(
    'groups',
    list(
      struct('PasswdGroup', [
        field('gid', INT),
        field('name', TEXT, REQUIRED),
        field('password_hash', TEXT),
        field('should_exist', BOOL, { since: 3 }),
        field('system', BOOL),
      ]),
    ),
  ),
  field(
    'users',
    list(
      struct('PasswdUser', [
        field('gecos', TEXT),
        field('groups', list(text('Group'))),
        field('home_dir', TEXT),
        field('name', TEXT, REQUIRED),
        field('no_create_home', BOOL),
        field('no_log_init', BOOL),
        field('no_user_group', BOOL),
        field('password_hash', TEXT),
        field('primary_group', TEXT),
        field('ssh_authorized_keys', list(text('SSHAuthorizedKey'))),
        field('ssh_authorized_keys_local', TEXTS, { since: 5 }),
        field('shell', TEXT),
        field('should_exist', BOOL, { since: 3 }),
        field('system', BOOL),
        field('uid', INT),
      ]),
    ),
  ),
])

const DROP_IN = struct('Dropin', [
  field('contents', TEXT),
  field('contents_local', TEXT, { since: 5 }),
  field('name', TEXT, REQUIRED),
])
const SYSTEMD = struct('Systemd', [
  field(
    'units',
    list(
      struct('Unit', [
        field('contents', TEXT),
        field('contents_local', TEXT, { since: 5 }),
        field('dropins', list(DROP_IN)),
        field('enabled', BOOL),
        field('mask', BOOL),
        field('name', TEXT, REQUIRED),
      ]),
    ),
  ),
])

const PROXY = struct('Proxy', [
  field('http_proxy', TEXT),
  field('https_proxy', TEXT),
  field('no_proxy', TEXTS),
])
const IGNITION = struct('Ignition', [
  field(
    'config',
    struct('IgnitionConfig', [field('merge', list(RESOURCE)), field('replace', RESOURCE)]),
  ),
  field('proxy', PROXY, { since: 2 }),
  field(
    'security',
    struct('Security', [
      field('tls', struct('TLS', [field('certificate_authorities', list(RESOURCE))])),
    ]),
  ),
  field(
    'timeouts',
    struct('Timeouts', [field('http_response_headers', INT), field('http_total', INT)]),
  ),
])

const ARGUMENTS = list(text('KernelArgument'))

/**
 * Every field that Butane knows for Flatcar, and since when.
 *
 * Departure: the first release has types of its own for the contents of files and for configurations from
 * elsewhere, with other names in messages and without `http_headers`; here they are one.
 *
 * Source: Butane 0.19.0, base/v0_1 to base/v0_6_exp, schema.go; order: Ignition 2.17, config/v3_4/types.
 */
export const BUTANE = struct('Config', [
  field('version', TEXT),
  field('variant', TEXT),
  field('ignition', IGNITION),
  field(
    'kernel_arguments',
    struct('KernelArguments', [
      field('should_exist', ARGUMENTS),
      field('should_not_exist', ARGUMENTS),
    ]),
    { since: 4 },
  ),
  field('passwd', PASSWD),
  field('storage', STORAGE),
  field('systemd', SYSTEMD),
])

/** The two fields that are read first, to know which schema the document follows. */
export const COMMON_FIELDS = struct('config.commonFields', [
  field('version', TEXT),
  field('variant', TEXT),
])
