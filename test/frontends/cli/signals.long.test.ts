import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { createBundledPackage } from '../../support/bundled-package.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { etcdsim, IDLE_MACHINE, writeTempFile } from './run-cli.ts'

const { dist } = await createBundledPackage()
const short = writeTempFile('a-short.yaml', IDLE_MACHINE)
const endless = writeTempFile(
  'endless.yaml',
  'cluster: 1\nsteps: [{ at: 5s, workload: { for: 100h } }]\nduration: 101h\n',
)

/** A module whose property prints "simulating" once there is a leader, and then runs `code`. */
const announcing = (name: string, code = '') =>
  writeTempFile(
    `${name}.cjs`,
    `exports.properties = [{ kind: 'sometimes', name: 'leads', predicate({ leaders }) {
      if (leaders.length === 0) return false
      require('node:fs').writeSync(2, 'simulating\\n')
      ${code}
      return true
    } }]`,
  )

/** Starts the CLI, and signals its process group, as a terminal does, when it prints each cue. */
async function interrupt(args: readonly string[], signal: NodeJS.Signals, cues: RegExp[]) {
  const child = spawn(process.execPath, [join(dist, 'etcdsim.js'), ...args], {
    cwd: dirname(short),
    detached: true,
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => {
      output += text
      if (!cues[0]?.test(output)) return
      cues.shift()
      process.kill(-Number(child.pid), signal)
    })
  const [code, killedBy] = await once(child, 'close')
  return { end: code ?? killedBy, output }
}

describe.skipIf(IS_WINDOWS)('a signal', () => {
  test.each([
    ['SIGINT', 'after 1 of 2 runs', ['run', short, endless, '--jobs', '1']],
    ['SIGTERM', 'after 0 of 3 runs', ['fuzz', endless, '--runs', '3', '--jobs', '2']],
    ['SIGTERM', 'after 0 of 1 run', ['run', endless, '--watch']],
  ] as const)('%s ends an endless run, and the report stops %s', async (signal, text, args) => {
    const all = [...args, '--module', announcing('plain')]

    expect(await interrupt(all, signal, [/simulating/])).toEqual({
      end: 1,
      output: expect.stringContaining(text),
    })
  })

  test('saves the failure whose shrinking it interrupts within a run', async () => {
    const failing = writeTempFile(
      'failing.yaml',
      'cluster: 3\nduration: 30s\nexpect: [{ at: 30s, healthy: false }]\n',
    )
    // The third run is the first that may be abandoned. It outlasts the time that a signal allows.
    const wait = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000)'
    const slow = announcing('slow', `global.runs = (global.runs ?? 0) + 1; if (runs > 2) ${wait}`)
    const args = ['run', failing, '--shrink', '--module', slow]

    expect(await interrupt(args, 'SIGINT', [/(simulating.*){3}/s])).toEqual({
      end: 1,
      output: expect.stringContaining('interrupted, may not be minimal'),
    })
  })

  test('saves a failed case that there is no time to run again', async () => {
    const file = writeTempFile('case.yaml', 'cluster: 3\nduration: 10s\n')
    const wait = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000)'
    const slow = announcing('late', `global.runs = (global.runs ?? 0) + 1; if (runs > 2) ${wait}`)
    const options = '--kind kill --after 9s --seed 1 --bug term-reset-on-restart'.split(' ')

    const { output } = await interrupt(['fuzz', file, ...options, '--module', slow], 'SIGINT', [
      /(simulating.*){3}/s,
    ])

    const saved = join(dirname(short), /(\S+): all steps/.exec(output)?.[1] ?? output)
    expect((await etcdsim('run', saved)).out).toContain('raft-promises-kept was violated')
  })

  test('ends a run that is stuck in a regular expression, and leaves no passing report', async () => {
    const file = writeTempFile(
      'backtracks.yaml',
      `cluster: 1
steps: [{ at: 5s, put: { key: k, value: ${'a'.repeat(60)}b } }]
expect: [{ at: 6s, on: m1, store: { k: { matches: "^(a+)+$" } } }]
duration: 6s
`,
    )
    const report = writeTempFile('stuck.xml', '')
    const args = ['run', file, '--module', announcing('plain'), '--reporter', `junit=${report}`]

    expect(await interrupt(args, 'SIGTERM', [/simulating/])).toEqual({
      end: 1,
      output: expect.stringContaining('did not stop in time'),
    })
    expect(readFileSync(report, 'utf8')).toContain('<error message="The command did not finish')
  })

  test('ends the process the second time, even inside an endless predicate', async () => {
    const args = ['run', endless, '--module', announcing('stuck', 'for (;;);')]
    const { end, output } = await interrupt(args, 'SIGINT', [/simulating/, /Ctrl-C again/])

    expect(output).toContain('Ctrl-C again')
    expect(end).toBe('SIGINT')
  })
})
