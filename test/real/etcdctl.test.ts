import { afterAll, beforeAll, expect, test } from 'vitest'
import { runSession, type SessionCommand } from './etcdctl-session.ts'
import { realCluster } from './real-member.ts'
import { type ServedWorld, scenarioPath, serve } from './served-world.ts'

/**
 * Both clusters use this IP prefix, one after the other, so that their members have the same IDs.
 */
const IP_PREFIX = '127.77.1'
/** etcd rejects a member addition until the members have been connected for this long. */
const HEALTH_INTERVAL_MS = 5000

const SESSIONS: Readonly<Record<string, readonly SessionCommand[]>> = {
  'setting, getting and removing keys': [
    'set /colour green',
    'get /colour',
    'set --swap-with-value green /colour blue',
    'set --swap-with-value green /colour red',
    'set --swap-with-index {i+2} /colour red',
    'set --swap-with-index {i+1} /colour white',
    'mk /colour white',
    'mk /shape round',
    'mk --in-order /queue first',
    'update /shape square',
    'update /nothing 1',
    "set '/with space' 'käse & more=1'",
    "get '/with space'",
    'get /nothing',
    'get --quorum /shape',
    'rm --with-value round /shape',
    'rm --with-value square /shape',
    'rm /shape',
    'rm --with-index {i+1} /colour',
  ],
  'creating, listing and removing directories': [
    'mkdir /d',
    'mkdir /d',
    'set /d 1',
    'get /d',
    'set /d/one 1',
    'set /d/sub/two 2',
    'set /d/_hidden 3',
    'ls /d',
    'ls --recursive -p /d',
    'ls --sort /',
    'ls /d/one',
    'ls /nothing',
    'rmdir /d',
    'rm /d',
    'rm --dir /d/sub',
    'rm --recursive /d',
    'rmdir /d',
    'setdir /e',
    'setdir --ttl 100 /e',
    'updatedir --ttl 200 /e',
    'updatedir --ttl 200 /nothing',
    'mkdir --ttl 100 /f/g/h',
    'rmdir /f/g/h',
    'rmdir /f/g',
  ],
  'output formats': [
    'set /format 1',
    '-o extended get /format',
    '-o json get /format',
    '-o json set /format 2',
    '-o extended set --ttl 100 /format 3',
    '-o json get /nothing',
    '-o extended ls /',
    '-o json mk /format 4',
    '-o json rm /format',
    '--no-sync --debug get /format',
  ],
  'invalid arguments': [
    'set',
    'set /x',
    'get',
    'ls /a /b',
    'watch',
    'member',
    'member remove 123',
    'member update 123',
    'member update 123 http://127.77.1.14:2380',
    'member add m4',
    'member add m4 nonsense',
    'member add m4 http://127.77.1.13:2380',
  ],
  'watching keys': [
    { open: 'watch /w', meanwhile: ['set /elsewhere 1', 'set /w 1'], until: '1\n' },
    { open: '-o json watch /w', meanwhile: ['rm /w'], until: '}\n' },
    { open: 'watch --recursive /w', meanwhile: ['set /w/a/b deep'], until: 'deep\n' },
    {
      open: 'watch --recursive --forever /w',
      meanwhile: ['set /w/1 first', 'set /w/1 second', 'rm /w/1', 'mkdir /w/2', 'set /w/3 last'],
      until: 'last\n',
    },
    {
      open: '-o json watch --forever /brief',
      meanwhile: ['set --ttl 1 /brief 1'],
      until: '"expire"',
    },
    'watch --after-index {i+1} --recursive /w',
    {
      open: "exec-watch --recursive /w -- sh -c 'env | grep ETCD_WATCH | sort; echo done'",
      meanwhile: ['set /w/run now'],
      until: 'done\n',
    },
  ],
  'listing, adding, updating and removing members': [
    'member list',
    'cluster-health',
    'member add m4 http://127.77.1.14:2380',
    'member list',
    'cluster-health',
    'member update {m4} http://127.77.1.14:2390',
    'member update {m4} http://127.77.1.13:2380',
    'member list',
    'member remove {m4}',
    'member remove {m4}',
    'member list',
    'cluster-health',
  ],
}

const outputs = { real: new Map<string, string>(), simulated: new Map<string, string>() }

async function runSessions(where: keyof typeof outputs, clients: readonly string[]): Promise<void> {
  for (const [name, lines] of Object.entries(SESSIONS)) {
    outputs[where].set(name, (await runSession({ clients }, lines)).join('\n\n'))
  }
}

let world: ServedWorld | undefined
afterAll(() => world?.stop())

beforeAll(async () => {
  const members = await realCluster(IP_PREFIX, 3)
  try {
    await new Promise((resolve) => setTimeout(resolve, HEALTH_INTERVAL_MS))
    await runSessions(
      'real',
      members.map(({ client }) => client),
    )
  } finally {
    await Promise.all(members.map((member) => member.stop()))
  }
  world = await serve(scenarioPath('three-members.yaml'), '--ip-prefix', IP_PREFIX, '--at', '10s')
  await runSessions(
    'simulated',
    world.machines.map(({ client }) => client),
  )
})

test.each(Object.keys(SESSIONS))(
  '%s: etcdctl prints the same as against a real cluster',
  (name) => {
    expect(outputs.simulated.get(name)).toBe(outputs.real.get(name))
  },
)
