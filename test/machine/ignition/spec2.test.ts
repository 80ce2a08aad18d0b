// The expected values come from reading flatcar/ignition v0.36.2, not from running it.

import { describe, expect, test } from 'vitest'
import { ignitionFiles } from '../../../src/machine/ignition/files.ts'
import { parseIgnition } from '../../../src/machine/ignition/read.ts'
import { lintUserData } from '../../../src/machine/lint/lint.ts'

const PRESET = '/etc/systemd/system-preset/20-ignition.preset'
const UNIT = '/etc/systemd/system/a.service'

const json = (version: string, body: object, ignition = {}): string =>
  JSON.stringify({ ignition: { version, ...ignition }, ...body })

/** Returns Ignition's report, and the files that the machine ends up with. */
function read(version: string, body: object, ignition = {}) {
  const parsed = parseIgnition(json(version, body, ignition))
  if (parsed.kind === 'failed') return { report: [parsed.problem], files: {} }
  return {
    report: parsed.entries.map(({ kind, message }) => `${kind}: ${message}`),
    files: Object.fromEntries(ignitionFiles(parsed.config).map((one) => [one.path, one.content])),
  }
}

const units = (...entries: object[]) => ({
  systemd: { units: entries.map((entry) => ({ name: 'a.service', ...entry })) },
})
const dropIn = (name: string, contents: string) => ({ dropins: [{ name, contents }] })
const file = (text: string, rest = {}) => ({
  filesystem: 'root',
  path: '/a',
  mode: 420,
  contents: { source: `data:,${text}` },
  ...rest,
})
const files = (...entries: object[]) => ({ storage: { files: entries } })
const link = (rest = {}) => ({ filesystem: 'root', path: '/a', target: '/b', ...rest })
const mount = (rest: object) => ({
  storage: {
    filesystems: [{ name: 'data', mount: { device: '/dev/sdb', format: 'ext4', ...rest } }],
  },
})
const user = (rest: object) => ({ passwd: { users: [{ name: 'u', ...rest }] } })

describe('what a spec 2 config writes', () => {
  test.each<[string, string, object, object]>([
    [
      'combines the entries of a unit',
      '2.0.0',
      units({ enable: true }, dropIn('a.conf', '#1'), dropIn('b.conf', '#2')),
      { [PRESET]: 'enable a.service\n', [`${UNIT}.d/a.conf`]: '#1', [`${UNIT}.d/b.conf`]: '#2' },
    ],
    [
      'keeps the last contents that are not empty',
      '2.1.0',
      units(dropIn('a.conf', '#1'), dropIn('a.conf', '#2'), dropIn('a.conf', '')),
      { [`${UNIT}.d/a.conf`]: '#2' },
    ],
    [
      'replaces a mask with later contents',
      '2.1.0',
      units({ mask: true }, { contents: '#1' }),
      { [UNIT]: '#1' },
    ],
    ['does not disable with "enable"', '2.1.0', units({ enable: false }), {}],
    [
      'prefers "enable" to "enabled"',
      '2.1.0',
      units({ enable: true, enabled: false }),
      { [PRESET]: 'enable a.service\n' },
    ],
    [
      'obeys the first "enabled"',
      '2.1.0',
      units({ enabled: false }, { enabled: true }),
      { [PRESET]: 'disable a.service\n' },
    ],
    [
      'replaces a file, however its path is spelled',
      '2.0.0',
      files(file('1'), file('2', { path: '/b/..//a' })),
      { '/a': '2' },
    ],
    ['appends to a file', '2.2.0', files(file('1'), file('2', { append: true })), { '/a': '12' }],
    [
      'drops a file that a remote one replaces',
      '2.0.0',
      files(file('1'), file('', { contents: { source: 'oem:///a' } })),
      {},
    ],
    [
      'empties a file that has no source',
      '2.3.0',
      files(file('', { contents: {}, overwrite: true, mode: 0o4755 })),
      { '/a': '' },
    ],
    [
      'lets a unit replace a file',
      '2.3.0',
      { ...files(file('1', { path: UNIT })), ...units({ contents: '#2' }) },
      { [UNIT]: '#2' },
    ],
    [
      'resolves a path in its filesystem',
      '2.1.0',
      {
        storage: {
          filesystems: [
            { name: 'data', mount: { device: '/dev/sdb', format: 'xfs' } },
            { name: 'main', mount: { device: '/dev/disk/by-label/ROOT', format: 'ext4' } },
            { name: 'var', path: '/sysroot/var' },
          ],
          files: ['main', 'var', 'data'].map((filesystem) => file(filesystem, { filesystem })),
        },
      },
      { '/a': 'main', '/var/a': 'var' },
    ],
  ])('%s', (_, version, body, written) => {
    expect(read(version, body)).toEqual({ report: [], files: written })
  })

  test('ignores a key from a later version', () => {
    const body = { ...units({ enabled: true }), ...files(file('1'), file('2', { append: true })) }

    expect(read('2.0.0', body)).toEqual({
      report: ['warning: Unused key append', 'warning: Unused key enabled'],
      files: { '/a': '2' },
    })
  })
})

describe('the report on a spec 2 config', () => {
  test.each<[string, object, string]>([
    ['2.0.0', files(file('', { filesystem: undefined })), 'error: no filesystem specified'],
    ['2.0.0', files(file('', { filesystem: 'x' })), 'error: the filesystem ("x"), was not defined'],
    ['2.0.0', files(file('', { path: 'a' })), 'error: path not absolute'],
    ['2.0.0', files(file('', { mode: 0o10000 })), 'error: illegal file mode'],
    ['2.0.0', files(file('', { user: { id: 1, name: 'u' } })), 'warning: Unused key name'],
    [
      '2.1.0',
      files(file('', { user: { id: 1, name: 'u' } })),
      'error: cannot set both id and name',
    ],
    [
      '2.2.0',
      files(file('', { mode: undefined })),
      'warning: permissions unset, defaulting to 0000',
    ],
    [
      '2.2.0',
      files(file('', { append: true, overwrite: true })),
      'error: cannot set both append and overwrite to true',
    ],
    [
      '2.2.0',
      files(file('', { append: [] })),
      'json: cannot unmarshal array into Go struct field storage.files.append of type bool',
    ],
    [
      '2.2.0',
      files(file(''), file('', { overwrite: false })),
      'error: error creating "/a": something else exists at that path',
    ],
    [
      '2.1.0',
      { storage: { links: [link(), link()] } },
      'error: error creating "/a": something else exists at that path',
    ],
    ['2.0.0', files(file('', { contents: { source: 's3://a/b' } })), 'error: invalid url scheme'],
    ['2.3.0', files(file('', { contents: { source: 'gs://a/b' } })), 'error: invalid url scheme'],
    [
      '2.3.0',
      files(file('', { contents: { compression: 'xz' } })),
      'error: invalid compression method',
    ],
    [
      '2.3.0',
      files(file('', { contents: { verification: { hash: `sha256-${'0'.repeat(64)}` } } })),
      'error: unrecognized hash function',
    ],
    [
      '2.1.0',
      { storage: { filesystems: [{ name: 'a' }] } },
      'error: filesystem is missing mount or path',
    ],
    [
      '2.1.0',
      { storage: { filesystems: [{ path: '/a', mount: { device: '/dev/a', format: 'xfs' } }] } },
      'error: filesystem has both mount and path defined',
    ],
    ['2.0.0', mount({ format: 'swap' }), 'error: invalid filesystem format'],
    ['2.1.0', mount({ device: 'sdb' }), 'error: path not absolute'],
    [
      '2.1.0',
      mount({ label: 'a'.repeat(17) }),
      'error: filesystem labels cannot be longer than 16 characters when using ext4',
    ],
    [
      '2.0.0',
      { networkd: { units: [{ name: 'a.service' }] } },
      'error: invalid networkd unit extension',
    ],
    [
      '2.2.0',
      { networkd: { units: [{ name: 'a.link', ...dropIn('a', '') }] } },
      'error: invalid networkd drop-in extension',
    ],
    [
      '2.0.0',
      units({ enable: 'yes' }),
      'json: cannot unmarshal string into Go struct field systemd.units.enable of type bool',
    ],
    ['2.5.0', {}, 'unsupported config version'],
  ])('%s %j', (version, body, entry) => {
    expect(read(version, body).report).toContain(entry)
  })

  test('allows a filesystem that an appended config may define, and does not know "merge"', () => {
    const references = [{ source: 'https://example.com/a.ign' }]
    const config = { append: references, merge: references }

    expect(read('2.2.0', files(file('', { filesystem: 'x' })), { config }).report).toEqual([
      'warning: Unused key merge',
      'warning: the filesystem ("x"), was not defined',
    ])
  })
})

describe('validate on a spec 2 config', () => {
  const codes = (version: string, body: object) =>
    lintUserData('a.ign', json(version, body)).map(({ code }) => code)

  test.each<[string, object]>([
    [
      '2.0.0',
      { ...mount({ create: { force: true } }), ...user({ create: { uid: 1, groups: ['a'] } }) },
    ],
    ['2.1.0', { networkd: { units: [{ name: 'a.network', contents: '[Match]\nName=eth0\n' }] } }],
    ['2.2.0', { passwd: { users: [{ name: 'u', sshAuthorizedKeys: ['k', 'k'] }, { name: 'u' }] } }],
    ['2.3.0', { storage: { links: [link()], files: [file('', { path: '/a/b' })] } }],
    [
      '2.4.0',
      { storage: { disks: [{ device: '/dev/a', partitions: [{ size: 0, startMiB: 1 }] }] } },
    ],
  ])('accepts %s %j', (version, body) => {
    expect(codes(version, body)).toEqual([])
  })

  test('checks a unit that "enable" enables', () => {
    const body = units({ enable: true, contents: '[Service]\nExecStart=/bin/true\n' })

    expect(codes('2.0.0', body)).toEqual(['IGNITION_NO_INSTALL_SECTION'])
  })
})
