// The example projects run against the tarball in `npm run test:package`. These tests keep one
// counterexample of each against the sources, and run the correct implementation in the same world.

import { expect, test } from 'vitest'
import {
  issueTicket,
  issueTicketUnfenced,
} from '../../../docs/examples/distributed-lock/src/tickets.ts'
import { ticketsAreUnique } from '../../../docs/examples/distributed-lock/test/property.ts'
import {
  CANDIDATES,
  oneLeaderRemains,
  watchSkipsNothing,
} from '../../../docs/examples/etcd3-bugs/test/property.ts'
import {
  campaign,
  campaignWithoutDeadline,
} from '../../../docs/examples/leader-election/src/election.ts'
import { atMostOneLeader, CLUSTER } from '../../../docs/examples/leader-election/test/property.ts'
import { HOSTS, paysOnce } from '../../../docs/examples/two-services/test/property.ts'
import { runWorld } from '../../../src/frontends/testing/simulate.ts'
import type { World, WorldOptions } from '../../../src/frontends/testing/testing.ts'

type TestBody = (world: World) => Promise<void>

const SETTINGS = { test: { name: 'example', command: '' } }

const CASES: readonly (readonly [string, WorldOptions, TestBody, TestBody | undefined])[] = [
  [
    'two leaders',
    { faults: [{ at: '100ms', isolate: 'm2', duration: '20s' }] },
    atMostOneLeader(campaignWithoutDeadline),
    atMostOneLeader(campaign),
  ],
  [
    'duplicate ticket',
    { faults: [{ at: '1s', pause: { machine: 'm2', program: 'app' }, duration: '7s' }] },
    ticketsAreUnique(issueTicketUnfenced),
    ticketsAreUnique(issueTicket),
  ],
  [
    'payments',
    {
      hosts: HOSTS,
      faults: [
        {
          at: '0s',
          when: { kind: 'app.requested', path: { contains: 'Put' } },
          'reset-connections': 'shop',
        },
      ],
    },
    paysOnce('off'),
    paysOnce('on'),
  ],
  [
    'two leaders: ',
    {
      hosts: CANDIDATES,
      faults: [
        { at: '1s', isolate: 'a', duration: '80s' },
        { at: '1s', isolate: 'b', duration: '80s' },
      ],
    },
    oneLeaderRemains('documented'),
    oneLeaderRemains('guarded'),
  ],
  [
    'skipped event',
    {
      hosts: ['watcher'],
      faults: [
        { at: '5s', 'reset-connections': 'watcher' },
        {
          at: '5s',
          when: { kind: 'app.responded', path: { contains: 'Watch' } },
          'reset-connections': 'watcher',
        },
      ],
    },
    watchSkipsNothing,
    undefined,
  ],
]

test.each(CASES)(
  '"%s" occurs within 30 seeds, but not with the correct implementation',
  async (message, options, buggy, correct) => {
    const failureOf = async (body: TestBody, seed: number) =>
      (
        await runWorld(
          message === 'two leaders' ? CLUSTER : 3,
          { ...options, seed, echo: false },
          body,
          SETTINGS,
        )
      ).failure
    let seed = 0
    let failure = await failureOf(buggy, seed)
    while (failure === undefined && seed < 30) {
      seed += 1
      failure = await failureOf(buggy, seed)
    }

    expect(failure?.annotate().message).toContain(message)
    if (correct !== undefined) expect((await failureOf(correct, seed))?.annotate()).toBeUndefined()
  },
)
