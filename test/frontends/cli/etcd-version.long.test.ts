import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { etcdsim, writeTempFile } from './run-cli.ts'

const FAILING = `cluster: 1
steps: [{ at: 6s, crash: m1 }]
expect: [{ at: 7s, leader: any }]
duration: 7s
`
const OPTION = ['--etcd-version', '3.4']

test.each(['walk', 'inspect state', 'inspect reach', 'inspect journal', 'inspect trace'])(
  '%s --etcd-version shows the run of a file with that version',
  async (command) => {
    const show = async (text: string, ...options: string[]) => {
      const file = writeTempFile('c.yaml', `${text}cluster: 1\nduration: 6s\n`)
      const only = command.endsWith('trace') ? ['--from', '0s'] : []
      const { out } = await etcdsim(...command.split(' '), file, ...only, ...options)
      return out.replaceAll(file, '').replaceAll(' --etcd-version 0.4', '')
    }

    const overridden = await show('', '--etcd-version', '0.4')

    expect(overridden).toBe(await show('etcd-version: "0.4"\n'))
    expect(overridden).not.toBe(await show(''))
  },
)

test('every command that is printed for a run, or for its trace, repeats --etcd-version', async () => {
  const file = writeTempFile('c.yaml', FAILING)
  const trace = join(dirname(file), 'c-1.ndjson')
  const outputs = [
    await etcdsim('run', file, ...OPTION, '--trace', dirname(file)),
    await etcdsim('walk', file, ...OPTION, '--explain'),
    await etcdsim('walk', trace),
    await etcdsim('inspect', 'state', trace),
  ]

  for (const { out, err } of outputs) {
    const commands = (out + err).split('\n').filter((line) => line.includes('--seed 1'))
    expect(commands).not.toEqual([])
    for (const command of commands) expect(command.match(/--etcd-version 3\.4/g)).toHaveLength(1)
  }
  expect((await etcdsim('walk', trace, ...OPTION)).code).toBe(2)
})

test("walk does not put a user's file in the place of the lesson of its name", async () => {
  const file = writeTempFile('one-write.yaml', readFileSync('scenarios/one-write.yaml', 'utf8'))

  expect((await etcdsim('walk', 'one-write')).out).toContain('etcdsim walk ')
  expect((await etcdsim('walk', file)).out).not.toContain('etcdsim walk ')
})
