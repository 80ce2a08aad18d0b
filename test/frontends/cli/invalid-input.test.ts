import { mkdtempSync } from 'node:fs'
import { join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { toPortablePath } from '../../../src/harness/files/platform.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { etcdsim, getTempFolder, IDLE_MACHINE, writeTempFile } from './run-cli.ts'

const folder = getTempFolder()

test('reports the errors of all files together, up to 50', async () => {
  const steps = '  - { at: 1, heal: true }\n'.repeat(60)
  const bad = writeTempFile('bad.yaml', `${IDLE_MACHINE}steps:\n${steps}`)
  const { code, err } = await etcdsim('run', 'nobody', writeTempFile('worse.yaml', '42'), bad)

  expect(code).toBe(2)
  expect(err.match(/\[\w+\]$/gm)?.length).toBe(50)
  expect(err).toContain('No file or built-in scenario is named "nobody"')
  expect(err).toContain('worse.yaml:1:1: Expected a mapping, but found the number 42')
  expect(err).toMatch(/\.\.\. and 12 more errors\.\n$/)
})

describe('invalid input exits with 2 and prints a hint but no stack trace', () => {
  const cases: readonly (readonly [string, () => readonly string[]])[] = [
    ['an unknown command', () => ['wlak', 'new-cluster']],
    ['a view without inspect', () => ['journal', 'new-cluster', '--machine', 'm1']],
    ['inspect without a view', () => ['inspect', 'new-cluster']],
    ['walk without a scenario', () => ['walk']],
    ['a scenario without a command', () => ['new-cluster']],
    ['an unknown option', () => ['run', 'new-cluster', '--sed', '1']],
    ['no file', () => ['run']],
    ['bad seeds', () => ['run', 'new-cluster', '--seeds', '9..1']],
    ['seed and seeds', () => ['run', 'new-cluster', '--seed', '1', '--seeds', '1..2']],
    ['bad width', () => ['walk', 'new-cluster', '--width', '5']],
    ['bad format', () => ['inspect', 'trace', 'new-cluster', '--format', 'xml']],
    ['an unknown kind', () => ['inspect', 'trace', 'new-cluster', '--only', 'raft.became-laeder']],
    ['an unknown bug', () => ['run', 'new-cluster', '--bug', 'assume-dead']],
    ['an empty seed', () => ['run', 'new-cluster', '--seed', '']],
    ['a missing file', () => ['run', 'new-clutser']],
    ['a path that is too long', () => ['run', 'x'.repeat(5000)]],
    [
      'a path through a file',
      () => ['inspect', 'trace', join(writeTempFile('good.yaml', IDLE_MACHINE), 'x')],
    ],
    ['an empty argument', () => ['run', '']],
    ['a directory without scenarios', () => ['run', mkdtempSync(join(folder, 'empty-'))]],
    ['two files to walk', () => ['walk', 'new-cluster', 'ttl-expiry']],
    ['a time without unit', () => ['inspect', 'trace', 'new-cluster', '--from', '3']],
    [
      'a reversed time range',
      () => ['inspect', 'trace', 'new-cluster', '--from', '5s', '--to', '1s'],
    ],
    ['too many seeds', () => ['run', 'new-cluster', '--seeds', '1..2000000']],
    ['an unknown color mode', () => ['walk', 'new-cluster', '--color', 'red']],
    ['a missing path', () => ['walk', 'nowhere/at/all.yaml']],
    ['a directory to walk', () => ['walk', '/']],
    ['an empty file', () => ['run', writeTempFile('empty.yaml', '')]],
    ['a tab', () => ['run', writeTempFile('tab.yaml', 'title: A\nmachines:\n\t- a\n')]],
    [
      'a binary file',
      () => ['run', writeTempFile('binary.yaml', new Uint8Array([127, 69, 76, 70, 0, 255]))],
    ],
    ['a large file', () => ['run', writeTempFile('large.yaml', 'a: b\n'.repeat(2_000_000))]],
    ['an unknown key', () => ['run', writeTempFile('key.yaml', `${IDLE_MACHINE}stpes: []\n`)]],
    [
      'an unknown machine',
      () => [
        'run',
        writeTempFile('machine.yaml', `${IDLE_MACHINE}steps: [{ at: 1s, stop: m2 }]\n`),
      ],
    ],
    [
      'a trace directory that is a file',
      () => ['run', 'new-cluster', '--trace', writeTempFile('file', '')],
    ],
  ]

  test.each(cases)('%s', async (_, args) => {
    const { code, out, err } = await etcdsim(...args())

    expect({ code, out }).toEqual({ code: 2, out: '' })
    expect(err).not.toMatch(/^ +at /m)
    expect(
      err
        .replace(/(?<=mkdir ').*(?=')/, toPortablePath)
        .replaceAll(folder, 'FOLDER')
        .replace(/tmp\/etcdsim-cli-\w+/g, 'FOLDER')
        .replace(/FOLDER\/empty-\w+/g, 'FOLDER/empty'),
    ).toMatchSnapshot()
  })
})

test.skipIf(IS_WINDOWS)('stops reading an endless device file', async () => {
  expect(await etcdsim('run', '/dev/zero')).toEqual({
    code: 2,
    out: '',
    err: '/dev/zero: The file is larger than the limit of 4 MiB. Pass a scenario or user-data, which may have at most 1 MiB of text. [FILE_TOO_LARGE]\n',
  })
})
