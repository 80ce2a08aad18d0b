import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { builtinPath, packageVersion } from '../../../src/harness/files/package.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario, Simulation, seconds } from '../../../src/index.ts'
import { relocateToLoopback } from '../../../src/interop/serve/loopback-addresses.ts'
import { serializeSession } from '../../../src/interop/serve/recording.ts'
import { Session } from '../../../src/interop/serve/session.ts'
import { loadScenario } from '../../../src/node.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import { listHosts } from '../../../src/world/actions/role-aliases.ts'
import { longTest } from '../../support/long-suite.ts'

/** An exception in the simulation fails the test. */
const onError = (error: Error): never => {
  throw error
}

const folders: string[] = []
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true })
})

/** Saves a session as `etcdsim serve --record` does, then runs the saved scenario. */
function replay(session: Session) {
  const folder = mkdtempSync(join(tmpdir(), 'recording-'))
  folders.push(folder)
  const { yaml, files } = serializeSession(session)
  for (const [name, bytes] of files) writeFileSync(join(folder, name), bytes, 'latin1')
  writeFileSync(join(folder, 'session.yaml'), yaml)
  const scenario = loadScenario(join(folder, 'session.yaml'))
  return { scenario, run: runScenario(scenario), files }
}

function startSession(name: string): Session {
  const scenario = relocateToLoopback(loadScenario(builtinPath(name)))
  const session = new Session({ ...scenario, steps: [] }, { isRecording: true, onError })
  session.run.runUntil(seconds(20))
  return session
}

function rawRequest(
  id: string,
  overrides: Partial<Extract<Action, { kind: 'raw-request' }>>,
): Action {
  return {
    kind: 'raw-request',
    id,
    from: 'operator',
    to: { host: '127.0.0.11', port: 4001 },
    method: 'GET',
    path: '/v2/keys/a',
    headers: [['Host', '127.0.0.11:4001']],
    body: '',
    ...overrides,
  }
}

const FORM = ['Content-Type', 'application/x-www-form-urlencoded'] as const

longTest.each([
  ['new-cluster', 4001],
  ['new-cluster-v2-discovery', 2379],
])('a recorded session of %s replays with the same fingerprint', (name, port) => {
  const session = startSession(name)
  const to = { host: '127.0.0.11', port }
  const write = { to, method: 'PUT', headers: [FORM, FORM] } as const
  const sessionActions: Action[] = [
    rawRequest('first', { ...write, body: 'value=1' }),
    rawRequest('waits', { to, path: '/v2/keys/b?wait=true' }),
    rawRequest('bytes', { ...write, body: 'value=\x00\xff\x1f\x8b\r\n' }),
    rawRequest('long', { ...write, body: `value=${'x'.repeat(5000)}` }),
    { kind: 'partition', groups: [['m1'], ['m2', 'm3']] },
    rawRequest('alone', { ...write, body: 'value=2' }),
    { kind: 'disconnect', id: 'waits' },
    { kind: 'crash', machine: 'm3', disk: 'wiped' },
    { kind: 'heal' },
  ]
  for (const action of sessionActions) {
    session.apply(action)
    session.run.runUntil(session.run.now + 1_234_567)
  }

  const { scenario, run, files } = replay(session)

  expect(run.fingerprint).toBe(session.run.fingerprint)
  expect(scenario.endsAt).toBe(session.run.now)
  expect(scenario.steps.flatMap(({ actions }) => actions)).toEqual(sessionActions)
  expect([...files.values()].filter((bytes) => bytes.startsWith('value=')).length).toBe(2)
})

longTest(
  'a recording includes the remaining events of the timestamp at which the session stopped',
  () => {
    const session = startSession('new-cluster')
    let hasResponse = false
    session.run.on('client.responded', ({ event }) => {
      hasResponse ||= event.id === 'read'
    })
    session.apply(rawRequest('read', {}))
    session.run.runUntil(() => hasResponse, { by: seconds(30) })

    const { run } = replay(session)

    expect(run.fingerprint).toBe(session.run.fingerprint)
  },
)

longTest('a recording includes an action that is scheduled but has not run yet', () => {
  const session = startSession('new-cluster')
  const at = session.apply({ kind: 'stop', machine: 'm1' })

  const { scenario, run } = replay(session)
  session.run.runUntil(at)

  expect(scenario.steps).toEqual([{ at, actions: [{ kind: 'stop', machine: 'm1' }] }])
  expect(run.fingerprint).toBe(session.run.fingerprint)
})

test('a recording omits scenario steps after the end of the session', () => {
  const scenario = relocateToLoopback(loadScenario('scenarios/boot/datasource-order.yaml'))
  const session = new Session(scenario, { isRecording: true, onError })
  session.run.runUntil(1_500_000)

  const { run } = replay(session)

  expect(run.fingerprint).toBe(session.run.fingerprint)
})

longTest.each([
  '{ crash: leader }',
  '{ crash: followers, duration: 2s }',
  '{ isolate: leader, duration: 3s, as: cut }',
  '{ partition: [[leader], [followers]], duration: 3s }',
  '{ when: { kind: kv.changed }, pause: leader, duration: 1s }',
  '{ remove-member: follower }',
])('a recording of %s hits the same machines under any seed', (step) => {
  const text = `cluster: 3\nduration: 30s\nsteps:\n- { at: 10s, ${step.slice(1)}\n- { at: 11s, etcdctl: put a 1, allow-failure: true }`
  const session = new Session(parseScenario(text, { file: 'a.yaml', read: () => undefined }), {
    isRecording: true,
    onError,
  })
  session.run.runUntil(seconds(20))
  const listHits = ({ trace }: Simulation) =>
    [...trace].flatMap(({ event }) =>
      event.kind === 'action.applied' && !/trigger|etcdctl|request/.test(event.action.kind)
        ? listHosts(event.action)
        : [],
    )

  const { scenario, run } = replay(session)

  expect(run.fingerprint).toBe(session.run.fingerprint)
  expect(scenario.saved).toEqual({ release: packageVersion() })
  expect(listHits(session.run)).not.toEqual([])
  for (const seed of ['2', '3', '4', '5']) {
    const other = Simulation.start(scenario, { seed })
    other.runToEnd()
    expect(listHits(other)).toEqual(listHits(session.run))
  }
})
