// The tests of applications that the sabotage property damages.

import { createRequire } from 'node:module'
import { transform } from 'sucrase'
import { expect } from 'vitest'
import { issueTicket } from '../../../docs/examples/distributed-lock/src/tickets.ts'
import { ticketsAreUnique } from '../../../docs/examples/distributed-lock/test/property.ts'
import {
  CANDIDATES,
  oneLeaderRemains,
  watchSkipsNothing,
} from '../../../docs/examples/etcd3-bugs/test/property.ts'
import { campaign } from '../../../docs/examples/leader-election/src/election.ts'
import { atMostOneLeader, CLUSTER } from '../../../docs/examples/leader-election/test/property.ts'
import { HOSTS, paysOnce } from '../../../docs/examples/two-services/test/property.ts'
import type { World } from '../../../src/frontends/testing/testing.ts'
import * as testing from '../../../src/frontends/testing/testing.ts'
import { listCodeBlocks, listPages } from '../../support/documented-scenarios.ts'
import type { Document, Subject } from './subject.ts'

type Body = (world: World) => unknown
type Application = Subject & { readonly body: Body }

function toSubject(
  name: string,
  cluster: number | Document,
  { hosts = [], from = 'up' }: NonNullable<Subject['options']>,
  body: Body,
): Application {
  const scenario = typeof cluster === 'number' ? { cluster } : cluster
  const isBrief =
    name.endsWith(' job') || (String(body).includes('runApp') && name !== 'distributed-lock')
  return { origin: 'application', name, scenario, options: { hosts, from }, body, isBrief }
}

/** Evaluates a snippet with a `simulate` and a `check` that only collect their arguments. */
function collectTests(snippet: string): readonly Application[] {
  const subjects: Application[] = []
  let title = ''
  const collect = (cluster: number | Document, options: object, body: Body) => {
    subjects.push(toSubject(title, cluster, options, body))
  }
  const test = (name: string, run: () => void) => {
    title = name
    run()
  }
  const modules: Readonly<Record<string, unknown>> = {
    vitest: { expect, test },
    'etcdsim/testing': { ...testing, simulate: collect, check: collect },
  }
  const { code } = transform(snippet, { transforms: ['typescript', 'imports'] })
  const load = (name: string): unknown => modules[name] ?? createRequire(import.meta.url)(name)
  new Function('require', code)(load)
  return subjects
}

/** The tests in the guides that need no other file and no arbitrary. The README's is shown failing. */
const SNIPPETS = listPages('docs/guide')
  .flatMap((page) => listCodeBlocks(page, 'ts'))
  .filter((snippet) => /^test\(.*\(\) =>\n +(simulate|check)\(/m.test(snippet))
  .filter((snippet) => !/'\.\.?\/|from '(etcdsim|fast-check)'/.test(snippet))
  .flatMap(collectTests)

export const DOCUMENTED_APPLICATIONS: readonly Application[] = [
  ...SNIPPETS,
  toSubject('distributed-lock', 3, {}, ticketsAreUnique(issueTicket)),
  toSubject('leader-election', CLUSTER, {}, atMostOneLeader(campaign)),
  toSubject('two-services', 3, { hosts: HOSTS }, paysOnce('on')),
  toSubject('etcd3-bugs election', 3, { hosts: CANDIDATES }, oneLeaderRemains('guarded')),
  toSubject('etcd3-bugs watch', 3, { hosts: ['watcher'] }, watchSkipsNothing),
]

const ignoreError = () => undefined

/** Clients that swallow their errors, as an application that has to survive faults does. */
const CLIENTS: Readonly<Record<string, (world: World) => Promise<unknown>>> = {
  v3: (world) => world.v3('m1').put('a', '1').catch(ignoreError),
  fetch: (world) =>
    fetch(`${world.url('m1')}/v3/kv/range`, {
      method: 'POST',
      body: '{"key": "YQ=="}',
      signal: AbortSignal.timeout(1000),
    }).catch(ignoreError),
}

/** Ways to run a client. None of them asserts anything about its result. */
const RUNNERS: Readonly<Record<string, (world: World, client: () => unknown) => Promise<void>>> = {
  job: (world, client) => world.runApp(client, { on: ['app'] }),
  async service(world, client) {
    world.start('app', client)
    await world.advance('3s')
  },
  async 'restarting service'(world, client) {
    world.start('app', client, { restartsOnExit: true })
    await world.advance('3s')
  },
}

export const SMALL_APPLICATIONS: readonly Application[] = Object.entries(RUNNERS).flatMap(
  ([runner, run]) =>
    Object.entries(CLIENTS).flatMap(([name, client]) =>
      [1, 3].map((size) =>
        toSubject(`${name} ${runner}`, size, { hosts: ['app'] }, (world) =>
          run(world, () => client(world)),
        ),
      ),
    ),
)
