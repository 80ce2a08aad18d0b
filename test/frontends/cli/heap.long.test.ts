import { spawnSync } from 'node:child_process'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { createBundledPackage } from '../../support/bundled-package.ts'
import { IDLE_MACHINE, writeTempFile } from './run-cli.ts'

const { dist } = await createBundledPackage()
const good = writeTempFile('good.yaml', IDLE_MACHINE)

function writePuts(name: string, count: number): string {
  const step = `{ at: 3s, put: { key: a, value: ${'x'.repeat(900_000)} }, repeat: ${count}, every: 50ms }`
  return writeTempFile(name, `cluster: 1\nsteps: [${step}]\nduration: 200s\n`)
}

const runInSmallHeap = (...args: readonly string[]) =>
  spawnSync(process.execPath, ['--max-old-space-size=128', join(dist, 'etcdsim.js'), ...args], {
    encoding: 'utf8',
  })

test.each(['1', '2'])(
  'with --jobs %s, a run that exhausts the heap is named and the others are kept',
  (jobs) => {
    const huge = writePuts('huge.yaml', 3000)
    const after = writeTempFile('after.yaml', IDLE_MACHINE)
    const args = ['run', good, huge, after, '--jobs', jobs, '--reporter', 'json']
    const { status, stdout, stderr } = runInSmallHeap(...args)

    expect(status).toBe(3)
    expect(JSON.parse(stdout).runs).toMatchObject([
      { name: 'good', verdict: 'passed' },
      { name: 'huge', verdict: 'crashed', reasons: [expect.stringContaining('needs more memory')] },
      { name: 'after', verdict: 'passed' },
    ])
    expect(stderr).not.toMatch(/FATAL|GCs|\n +at /)
  },
  120_000,
)

test('a trace that was written within a heap is read within it', () => {
  const folder = dirname(good)
  const written = runInSmallHeap('run', writePuts('large.yaml', 30), '--trace', folder)
  const read = runInSmallHeap('inspect', 'trace', join(folder, 'large-1.ndjson'), '--to', '1s')

  expect([written.status, read.status]).toEqual([0, 0])
}, 120_000)
