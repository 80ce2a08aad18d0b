import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path/posix'
import { expect, test } from 'vitest'
import { etcdsim, normalizeOutput, writeTempFile } from './run-cli.ts'

test('JUnit names differ between folders, versions and injected bugs', async () => {
  const invalid = writeTempFile('invalid.yaml', '42')
  const files = ['a', 'b'].map((name) => join(dirname(invalid), name, 'same.yaml'))
  for (const file of files) {
    mkdirSync(dirname(file))
    writeFileSync(file, 'cluster: 1\nduration: 5s\n')
  }
  const listNames = async (...args: string[]) => {
    const { out } = await etcdsim('run', ...args, '--reporter', 'junit')
    return normalizeOutput(out).match(/(?<=classname=")[^"]*/g)
  }

  expect(await listNames(...files)).toEqual(['a/same', 'b/same'])
  expect(
    await listNames(invalid, ...files, '--etcd-version', '3.5', '--bug', 'stale-permission-cache'),
  ).toEqual(
    ['invalid.yaml', 'a/same', 'b/same'].map(
      (name) => `${name} (etcd 3.5, bug stale-permission-cache)`,
    ),
  )
})
