import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { relocate } from '../../../src/frontends/gateway/loopback-addresses.ts'
import { recordingOf } from '../../../src/frontends/gateway/recording.ts'
import { Session } from '../../../src/frontends/gateway/session.ts'
import { type Action, loadScenario, runScenario, seconds } from '../../../src/node.ts'

/** What breaks in the world fails the test. */
const onTrouble = (trouble: Error): never => {
  throw trouble
}

const folders: string[] = []
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true })
})

/** Saves a session as `etcdsim serve --record` does, and runs the file. */
function replay(session: Session) {
  const folder = mkdtempSync(join(tmpdir(), 'recording-'))
  folders.push(folder)
  const { yaml, files } = recordingOf(session)
  for (const [name, bytes] of files) writeFileSync(join(folder, name), bytes, 'latin1')
  writeFileSync(join(folder, 'session.yaml'), yaml)
  const scenario = loadScenario(join(folder, 'session.yaml'))
  return { scenario, run: runScenario(scenario), files }
}

function begin(name: string): Session {
  const scenario = relocate(loadScenario(`scenarios/${name}.yaml`))
  const session = new Session({ ...scenario, steps: [] }, { isRecording: true, onTrouble })
  session.run.runUntil(seconds(20))
  return session
}

function relay(id: string, over: Partial<Extract<Action, { kind: 'relay' }>>): Action {
  return {
    kind: 'relay',
    id,
    via: 'operator',
    to: { host: '127.0.0.11', port: 4001 },
    method: 'GET',
    path: '/v2/keys/a',
    headers: [['Host', '127.0.0.11:4001']],
    body: '',
    ...over,
  }
}

const FORM = ['Content-Type', 'application/x-www-form-urlencoded'] as const

test.each([
  ['new-cluster', 4001],
  ['new-cluster-v2-discovery', 2379],
])('a session of %s that is saved and run again has the same fingerprint', (name, port) => {
  const session = begin(name)
  const to = { host: '127.0.0.11', port }
  const write = { to, method: 'PUT', headers: [FORM, FORM] } as const
  const acts: Action[] = [
    relay('first', { ...write, body: 'value=1' }),
    relay('waits', { to, path: '/v2/keys/b?wait=true' }),
    relay('bytes', { ...write, body: 'value=\x00\xff\x1f\x8b\r\n' }),
    relay('long', { ...write, body: `value=${'x'.repeat(5000)}` }),
    { kind: 'partition', groups: [['m1'], ['m2', 'm3']] },
    relay('alone', { ...write, body: 'value=2' }),
    { kind: 'hang-up', id: 'waits' },
    { kind: 'crash', machine: 'm3', disk: 'wiped' },
    { kind: 'heal' },
  ]
  for (const does of acts) {
    session.act(does)
    session.run.runUntil(session.run.now + 1_234_567)
  }

  const { scenario, run, files } = replay(session)

  expect(run.fingerprint).toBe(session.run.fingerprint)
  expect(scenario.endsAt).toBe(session.run.now)
  expect(scenario.steps.flatMap(({ does }) => does)).toEqual(acts)
  expect([...files.values()].filter((bytes) => bytes.startsWith('value=')).length).toBe(2)
})

test('a session that stopped in the middle of a moment is saved with all of that moment', () => {
  const session = begin('new-cluster')
  let isAnswered = false
  session.hear('read', ({ event }) => {
    isAnswered ||= event.kind === 'client.responded'
  })
  session.act(relay('read', {}))
  session.run.runUntil(() => isAnswered, { by: seconds(30) })

  const { run } = replay(session)

  expect(run.fingerprint).toBe(session.run.fingerprint)
})

test('a step that is still to come is part of the recording', () => {
  const session = begin('new-cluster')
  const at = session.act({ kind: 'stop', machine: 'm1' })

  const { scenario, run } = replay(session)
  session.run.runUntil(at)

  expect(scenario.steps).toEqual([{ at, does: [{ kind: 'stop', machine: 'm1' }] }])
  expect(run.fingerprint).toBe(session.run.fingerprint)
})

test('what would have come after the end of a session is left out', () => {
  const scenario = relocate(loadScenario('scenarios/datasource-order.yaml'))
  const session = new Session(scenario, { isRecording: true, onTrouble })
  session.run.runUntil(1_500_000)

  const { run } = replay(session)

  expect(run.fingerprint).toBe(session.run.fingerprint)
})
