import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { formatIssue } from '../../../src/base/errors.ts'
import { DATASOURCES } from '../../../src/machine/cloudinit/datasource.ts'
import { runButane, translateButane } from '../../../src/machine/ignition/butane.ts'
import { ignitionFiles } from '../../../src/machine/ignition/files.ts'
import { lintButane } from '../../../src/machine/lint/butane.ts'
import { BUTANE_SEED } from './butane-seed.ts'

const HEAD = 'variant: flatcar\nversion: 1.0.0\n'
const said = (text: string): string[] => runButane(text).stderr.split('\n').slice(0, -1)
const made = (text: string): unknown => JSON.parse(runButane(text).stdout)

describe('a document for Flatcar (spec 7)', () => {
  test('scalars fit by the rules of the third release: octal modes, words for booleans, null as nothing', () => {
    const text = `${HEAD}storage:\n  files:\n    - {path: /a, mode: 0644, overwrite: off, user: {name: ~}}\n`

    expect(made(text)).toEqual({
      ignition: { version: '3.3.0' },
      storage: { files: [{ path: '/a', mode: 420, overwrite: false }] },
    })
  })

  test('a merge key fills in what is not given, and counts as unknown', () => {
    const text = `${HEAD}systemd:\n  units:\n    - &a {name: a.service, enabled: true}\n    - <<: *a\n      name: b.service\n`

    expect(said(text)).toEqual(['warning at $.systemd.units.1.<<, line 6 col 7: Unused key <<'])
    expect(made(text)).toMatchObject({
      systemd: { units: [{ name: 'a.service' }, { enabled: true, name: 'b.service' }] },
    })
  })

  test('every value that does not fit is told, and nothing else', () => {
    const text = `${HEAD}systemd: foo\npasswd:\n  users:\n    name: core\n  groups: [{gid: many}]\n`

    expect(said(text)).toEqual([
      'Error translating config: yaml: unmarshal errors:',
      '  line 3: cannot unmarshal !!str `foo` into v0_4.Systemd',
      '  line 6: cannot unmarshal !!map into []v0_4.PasswdUser',
      '  line 7: cannot unmarshal !!str `many` into int',
    ])
  })

  test.each([
    // The scanner is two pieces ahead of the parser, so that its complaint comes before the indentation's.
    // Differs from Butane, which looks ahead: "line 6: mapping values are not allowed in this context".
    ['a:\n  b: 1\n c\n d: 2\n', 'line 4: did not find expected key'],
    ['a:\n  - b: 1\n   @c: 2\n', 'line 5: found character that cannot start any token'],
    ['a:\n  - b: 1\n   c: 2\n', "line 3: did not find expected '-' indicator"],
    ['a: |0\n', 'line 3: found an indentation indicator equal to 0'],
    ['a: [b?c]\n', "line 2: did not find expected ',' or ']'"],
    ['a:\n# b\n\t# c\n  d: [\n', 'line 6: did not find expected node content'],
  ])('%j is no YAML to the third release', (text, problem) => {
    expect(said(HEAD + text)).toEqual([
      `Error translating config: Error unmarshaling yaml: yaml: ${problem}`,
    ])
  })

  test('an alias means the last node of its name before it; a long text is cut by its bytes', () => {
    const text = `${HEAD}a: &a x\npasswd: {users: [{name: *a}, {name: &a y}]}\nsystemd: äääää long\n`

    expect(said(text).slice(-1)).toEqual([
      '  line 5: cannot unmarshal !!str `äää\ufffd...` into v0_4.Systemd',
    ])
    expect(made(text.replace(/systemd.*\n/, ''))).toMatchObject({
      passwd: { users: [{ name: 'x' }, { name: 'y' }] },
    })
  })

  test.each([
    ['data:,a b', 'invalid data character'],
    ['data:;base64,YQ=', 'illegal base64 data at input byte 3'],
    ['data:text/plain', 'incomplete media type'],
    ['data:hello', 'missing media type slash'],
    ['data:,%4', 'rfc2396: unexpected end of unescape sequence'],
  ])('the source %j is refused', (source, problem) => {
    const text = `${HEAD}storage:\n  files:\n    - path: /a\n      contents: {source: "${source}"}\n`

    expect(said(text)[0]).toBe(
      `error at $.storage.files.0.contents.source, line 6 col 26: ${problem}`,
    )
  })

  test('a mode without its leading zero is odd in two ways before 1.1.0', () => {
    const text = `${HEAD}storage: {files: [{path: /a, mode: 644}]}\n`

    expect(said(text).map((line) => line.replace(/^.*col \d+: /, ''))).toEqual([
      'unreasonable mode would be reasonable if specified in octal; remember to add a leading zero',
      'setuid/setgid/sticky bits are not supported in spec versions older than 3.4.0',
    ])
    expect(said(text.replace('1.0.0', '1.1.0'))).toHaveLength(1)
  })

  test('keys that came with 1.1.0 are unknown to 1.0.0', () => {
    const luks = 'storage:\n  luks:\n    - {name: d, device: /dev/sdb, discard: true}\n'

    expect(said(HEAD + luks)).toEqual([
      'warning at $.storage.luks.0.discard, line 5 col 35: Unused key discard',
    ])
    expect(said(HEAD.replace('1.0.0', '1.1.0') + luks)).toEqual([])
  })

  test('a filesystem with a mount unit becomes one, before the units of the document', () => {
    const text = `${HEAD}storage:\n  filesystems:\n    - {device: /dev/disk/by-label/etcd, path: /var/lib/etcd, format: ext4, with_mount_unit: true}\nsystemd:\n  units:\n    - name: a\n`

    expect(said(text)).toEqual([
      'error at $.systemd.units.0.name, line 8 col 13: invalid systemd unit extension',
      'Error translating config: config generated was invalid',
    ])
    expect(made(text.replace('name: a', 'name: a.service'))).toMatchObject({
      systemd: { units: [{ name: 'var-lib-etcd.mount', enabled: true }, { name: 'a.service' }] },
    })
  })

  test('a flow collection keeps a colon inside a word', () => {
    const text = `${HEAD}ignition: {proxy: {no_proxy: [a:b, "c"]}}\n`

    expect(made(text)).toEqual({
      ignition: { proxy: { noProxy: ['a:b', 'c'] }, version: '3.3.0' },
    })
  })

  test('a long text is packed, and Ignition writes it as it was', () => {
    const inline = 'net.ipv4.conf.all.forwarding = 1\n'.repeat(9)
    const text = `${HEAD}storage:\n  files:\n    - path: /x\n      contents:\n        inline: ${JSON.stringify(inline)}\n`
    const { result } = translateButane(text)

    expect(made(text)).toMatchObject({
      storage: {
        files: [
          {
            contents: { compression: 'gzip', source: expect.stringMatching(/^data:;base64,H4sI/) },
          },
        ],
      },
    })
    expect(result.kind === 'translated' && ignitionFiles(result.config)).toEqual([
      { path: '/x', content: inline },
    ])
  })

  test.each([
    ['local: x', 'error', 'local file paths are relative to a files directory'],
    ['source: nowhere', 'error', 'invalid url scheme'],
    ['source: https://e.org/x, verification: {hash: md5-1}', 'error', 'unrecognized hash function'],
  ])('contents with %s are refused', (contents, kind, message) => {
    const text = `${HEAD}storage:\n  files:\n    - path: /x\n      contents: {${contents}}\n`

    expect(said(text)[0]).toMatch(new RegExp(`^${kind} at .*: ${message}`))
  })
})

describe('looking through a document', () => {
  const found = (text: string): string[] =>
    lintButane('x.bu', text).map(
      (issue) => `${issue.severity} ${issue.line}:${issue.column} ${issue.code}`,
    )

  test('the document of the seed with a token has nothing to be said about', () => {
    expect(found(BUTANE_SEED)).toEqual([])
  })

  test('mistakes of all stages are found in one go', () => {
    const broken = BUTANE_SEED.replace('version: 1.0.0', 'version 1.0.0')
      .replace('enabled: true', 'enable: true\n      mask: perhaps')
      .replace('$ETCD_OPTS \\', '$ETCD_OPTS \\ ')
      .replace('20-clct-etcd-member.conf', '20-clct-etcd-member')

    expect(found(broken)).toEqual([
      'error 2:14 BUTANE_COLON',
      'warning 5:7 BUTANE_NEVER_STARTED',
      'warning 6:7 BUTANE_UNKNOWN_KEY',
      'error 7:13 BUTANE_WRONG_TYPE',
      'error 9:17 BUTANE_DROP_IN_SUFFIX',
      'warning 15:13 BUTANE_METADATA_UNWRITTEN',
      'warning 17:13 BUTANE_BLANK_BEHIND_BACKSLASH',
      'warning 18:15 BUTANE_IGNORED_LINE',
    ])
  })

  test('a flag beside its variable, and a unit that nothing starts, are told', () => {
    const text = BUTANE_SEED.replace('--discovery', '--data-dir=/x --discovery').replace(
      '      enabled: true\n',
      '',
    )

    expect(lintButane('x.bu', text).map((issue) => formatIssue(issue))).toEqual([
      'x.bu:5:7: The flag --data-dir and the variable ETCD_DATA_DIR are both set: etcd does not start. Remove the flag, and set ETCD_DATA_DIR alone. [BUTANE_FLAG_AND_VARIABLE]',
      'x.bu:5:7: The drop-ins of etcd-member.service are written, but nothing starts it. Add "enabled: true" to the unit. [BUTANE_NEVER_STARTED]',
    ])
  })

  test('variables that a platform does not set are told, unless a site sets them itself', () => {
    const told = (text: string) =>
      lintButane('x.bu', text, { datasource: DATASOURCES.get('ec2') }).map((issue) =>
        formatIssue(issue),
      )
    const own = `    - name: coreos-metadata.service\n      dropins:\n        - name: a.conf\n          contents: |\n            [Service]\n            ExecStart=\n            ExecStart=/opt/bin/site\n`

    expect(told(BUTANE_SEED)).toEqual([
      'x.bu:17:15: Nobody sets COREOS_CUSTOM_PRIVATE_IPV4 on this platform: it becomes empty. Use one of COREOS_EC2_IPV4_LOCAL, COREOS_EC2_IPV4_PUBLIC, COREOS_EC2_HOSTNAME. [BUTANE_UNKNOWN_VARIABLE]',
    ])
    expect(told(BUTANE_SEED + own)).toEqual([])
  })

  test('nothing that Butane refuses goes by without an error, and no text makes either throw', () => {
    const pieces = fc.constantFrom('\t', '- ', ':', '"', 'x', '\n', '    ', '*a', '&a ', '{', ']')
    const broken = fc
      .array(fc.tuple(fc.nat({ max: BUTANE_SEED.length }), pieces), { maxLength: 3 })
      .map((changes) =>
        changes.reduce(
          (text, [at, piece]) => text.slice(0, at) + piece + text.slice(at),
          BUTANE_SEED,
        ),
      )
    fc.assert(
      fc.property(broken, (text) => {
        const isRefused = runButane(text).exitCode !== 0
        const hasError = lintButane('x.bu', text).some(({ severity }) => severity === 'error')

        expect(hasError).toBe(isRefused)
      }),
      { numRuns: 200 },
    )
  })
})
