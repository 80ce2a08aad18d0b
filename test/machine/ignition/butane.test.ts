import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { runButane, translateButane } from '../../../src/machine/ignition/butane.ts'
import { ignitionFiles } from '../../../src/machine/ignition/files.ts'
import { lintButane } from '../../../src/machine/lint/butane.ts'
import { longTest, propertyRuns } from '../../support/long-suite.ts'
import { EXAMPLE_BUTANE } from './example-butane.ts'

const HEAD = 'variant: flatcar\nversion: 1.0.0\n'
const stderrLines = (text: string): string[] => runButane(text).stderr.split('\n').slice(0, -1)
const translated = (text: string): unknown => JSON.parse(runButane(text).stdout)

describe('translating a Butane config for Flatcar (spec 7)', () => {
  test('decodes scalars as go-yaml v3 does: octal modes, "off" as false, null as unset', () => {
    const text = `${HEAD}storage:\n  files:\n    - {path: /a, mode: 0644, overwrite: off, user: {name: ~}}\n`

    expect(translated(text)).toEqual({
      ignition: { version: '3.3.0' },
      storage: { files: [{ path: '/a', mode: 420, overwrite: false }] },
    })
  })

  test('applies a merge key and also reports it as unused', () => {
    const text = `${HEAD}systemd:\n  units:\n    - &a {name: a.service, enabled: true}\n    - <<: *a\n      name: b.service\n`

    expect(stderrLines(text)).toEqual([
      'warning at $.systemd.units.1.<<, line 6 col 7: Unused key <<',
    ])
    expect(translated(text)).toMatchObject({
      systemd: { units: [{ name: 'a.service' }, { enabled: true, name: 'b.service' }] },
    })
  })

  test('reports every type mismatch and nothing else', () => {
    const text = `${HEAD}systemd: foo\npasswd:\n  users:\n    name: core\n  groups: [{gid: many}]\n`

    expect(stderrLines(text)).toEqual([
      'Error translating config: yaml: unmarshal errors:',
      '  line 3: cannot unmarshal !!str `foo` into v0_4.Systemd',
      '  line 6: cannot unmarshal !!map into []v0_4.PasswdUser',
      '  line 7: cannot unmarshal !!str `many` into int',
    ])
  })

  test.each([
    // Differs from Butane, whose scanner runs two tokens ahead of the parser and so reports "line
    // 6: mapping values are not allowed in this context" first.
    ['a:\n  b: 1\n c\n d: 2\n', 'line 4: did not find expected key'],
    ['a:\n  - b: 1\n   @c: 2\n', 'line 5: found character that cannot start any token'],
    ['a:\n  - b: 1\n   c: 2\n', "line 3: did not find expected '-' indicator"],
    ['a: |0\n', 'line 3: found an indentation indicator equal to 0'],
    ['a: [b?c]\n', "line 2: did not find expected ',' or ']'"],
    ['a:\n# b\n\t# c\n  d: [\n', 'line 6: did not find expected node content'],
  ])('rejects %j as go-yaml v3 does', (text, problem) => {
    expect(stderrLines(HEAD + text)).toEqual([
      `Error translating config: Error unmarshaling yaml: yaml: ${problem}`,
    ])
  })

  test('resolves an alias to the latest preceding anchor, and truncates long values by bytes', () => {
    const text = `${HEAD}a: &a x\npasswd: {users: [{name: *a}, {name: &a y}]}\nsystemd: äääää long\n`

    expect(stderrLines(text).slice(-1)).toEqual([
      '  line 5: cannot unmarshal !!str `äää\ufffd...` into v0_4.Systemd',
    ])
    expect(translated(text.replace(/systemd.*\n/, ''))).toMatchObject({
      passwd: { users: [{ name: 'x' }, { name: 'y' }] },
    })
  })

  test.each([
    ['data:,a b', 'invalid data character'],
    ['data:;base64,YQ=', 'illegal base64 data at input byte 3'],
    ['data:text/plain', 'incomplete media type'],
    ['data:hello', 'missing media type slash'],
    ['data:,%4', 'rfc2396: unexpected end of unescape sequence'],
  ])('rejects the source %j', (source, problem) => {
    const text = `${HEAD}storage:\n  files:\n    - path: /a\n      contents: {source: "${source}"}\n`

    expect(stderrLines(text)[0]).toBe(
      `error at $.storage.files.0.contents.source, line 6 col 26: ${problem}`,
    )
  })

  test('warns twice about a decimal mode before version 1.1.0, and once from then on', () => {
    const text = `${HEAD}storage: {files: [{path: /a, mode: 644}]}\n`

    expect(stderrLines(text).map((line) => line.replace(/^.*col \d+: /, ''))).toEqual([
      'unreasonable mode would be reasonable if specified in octal; remember to add a leading zero',
      'setuid/setgid/sticky bits are not supported in spec versions older than 3.4.0',
    ])
    expect(stderrLines(text.replace('1.0.0', '1.1.0'))).toHaveLength(1)
  })

  test('reports keys added in 1.1.0 as unused in 1.0.0', () => {
    const luks = 'storage:\n  luks:\n    - {name: d, device: /dev/sdb, discard: true}\n'

    expect(stderrLines(HEAD + luks)).toEqual([
      'warning at $.storage.luks.0.discard, line 5 col 35: Unused key discard',
    ])
    expect(stderrLines(HEAD.replace('1.0.0', '1.1.0') + luks)).toEqual([])
  })

  test('generates a mount unit for with_mount_unit and lists it before the declared units', () => {
    const text = `${HEAD}storage:\n  filesystems:\n    - {device: /dev/disk/by-label/etcd, path: /var/lib/etcd, format: ext4, with_mount_unit: true}\nsystemd:\n  units:\n    - name: a\n`

    expect(stderrLines(text)).toEqual([
      'error at $.systemd.units.0.name, line 8 col 13: invalid systemd unit extension',
      'Error translating config: config generated was invalid',
    ])
    expect(translated(text.replace('name: a', 'name: a.service'))).toMatchObject({
      systemd: { units: [{ name: 'var-lib-etcd.mount', enabled: true }, { name: 'a.service' }] },
    })
  })

  test('keeps a colon inside a plain scalar in a flow collection', () => {
    const text = `${HEAD}ignition: {proxy: {no_proxy: [a:b, "c"]}}\n`

    expect(translated(text)).toEqual({
      ignition: { proxy: { noProxy: ['a:b', 'c'] }, version: '3.3.0' },
    })
  })

  test('compresses long inline content, and Ignition restores it', () => {
    const inline = 'net.ipv4.conf.all.forwarding = 1\n'.repeat(9)
    const text = `${HEAD}storage:\n  files:\n    - path: /x\n      contents:\n        inline: ${JSON.stringify(inline)}\n`
    const { result } = translateButane(text)

    expect(translated(text)).toMatchObject({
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
  ])('rejects contents with %s', (contents, kind, message) => {
    const text = `${HEAD}storage:\n  files:\n    - path: /x\n      contents: {${contents}}\n`

    expect(stderrLines(text)[0]).toMatch(new RegExp(`^${kind} at .*: ${message}`))
  })
})

describe('linting a Butane config', () => {
  const lint = (text: string): string[] =>
    lintButane('x.bu', text).map(
      (issue) => `${issue.severity} ${issue.line}:${issue.column} ${issue.code}`,
    )

  test('finds no issues in the example config', () => {
    expect(lint(EXAMPLE_BUTANE)).toEqual([])
  })

  test('reports the issues of all stages in one run', () => {
    const broken = EXAMPLE_BUTANE.replace('version: 1.0.0', 'version 1.0.0')
      .replace('enabled: true', 'enable: true\n      mask: perhaps')
      .replace('$ETCD_OPTS \\', '$ETCD_OPTS \\ ')
      .replace('20-clct-etcd-member.conf', '20-clct-etcd-member')

    expect(lint(broken)).toEqual([
      'error 2:14 BUTANE_COLON',
      'warning 6:7 BUTANE_UNKNOWN_KEY',
      'error 7:13 BUTANE_WRONG_TYPE',
      'error 9:17 BUTANE_DROP_IN_SUFFIX',
      'warning 17:13 BUTANE_SPACE_AFTER_BACKSLASH',
      'warning 18:15 BUTANE_IGNORED_LINE',
    ])
  })

  longTest('reports an error exactly when Butane rejects the config, and never throws', () => {
    const fragments = fc.constantFrom(
      '\t',
      '- ',
      ':',
      '"',
      'x',
      '\n',
      '    ',
      '*a',
      '&a ',
      '{',
      ']',
    )
    const broken = fc
      .array(fc.tuple(fc.nat({ max: EXAMPLE_BUTANE.length }), fragments), { maxLength: 3 })
      .map((changes) =>
        changes.reduce(
          (text, [at, fragment]) => text.slice(0, at) + fragment + text.slice(at),
          EXAMPLE_BUTANE,
        ),
      )
    fc.assert(
      fc.property(broken, (text) => {
        const isRejected = runButane(text).exitCode !== 0
        const hasError = lintButane('x.bu', text).some(({ severity }) => severity === 'error')

        expect(hasError).toBe(isRejected)
      }),
      { numRuns: propertyRuns(200) },
    )
  })
})
