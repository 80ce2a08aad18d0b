import { spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { PACKAGE_FOLDER } from '../../src/package.ts'
import { longTest } from '../support/long-suite.ts'

longTest('npm start reuses its bundle, but never after an edit', () => {
  const root = mkdtempSync(join(tmpdir(), 'etcdsim-start-'))
  for (const file of ['package.json', 'package-lock.json', 'tsconfig.json', 'scripts/start.js']) {
    cpSync(join(PACKAGE_FOLDER, file), join(root, file))
  }
  symlinkSync(join(PACKAGE_FOLDER, 'node_modules'), join(root, 'node_modules'), 'junction')
  const cli = join(root, 'src/frontends/cli')
  mkdirSync(cli, { recursive: true })
  writeFileSync(join(cli, 'worker.ts'), '')
  writeFileSync(
    join(cli, 'main.ts'),
    "import { n } from '../../n.ts'; console.log(n, process.argv[2])",
  )
  // Every version has the same size and modification time.
  const startWith = (value: string) => {
    writeFileSync(join(root, 'src/n.ts'), `export const n: number = ${value}`)
    utimesSync(join(root, 'src/n.ts'), 0, 0)
    const args = [join(root, 'scripts/start.js'), 'argument']
    const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' })
    return [status, stdout, readdirSync(join(root, '.start')).length]
  }

  expect(['1', '1', '2', '?'].map(startWith)).toEqual([
    [0, '1 argument\n', 1],
    [0, '1 argument\n', 1],
    [0, '2 argument\n', 2],
    [1, '', 2],
  ])
})
