import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { DiscoveryService } from '../../../src/world/config.ts'
import { createService } from './service-world.ts'

const TOKEN = '6a28e078895c5ec737174db2419bb2f3'
const PUBLIC = `http://10.10.10.200/${TOKEN}`
const SELF_HOSTED = `http://10.10.10.200:2379/v2/keys/mine/${TOKEN}`

const SERVICES: readonly [string, DiscoveryService, string][] = [
  ['the public service of 2014', { kind: 'public-2014' }, PUBLIC],
  ['the public service of 2019', { kind: 'public-2019' }, PUBLIC],
  ['a plain etcd', { kind: 'registry', port: 2379, directory: '/mine' }, SELF_HOSTED],
]

describe.each(SERVICES)('with %s', (_, service, url) => {
  test.each([1, 3] as const)(
    'two of three machines bootstrap a size-2 cluster and the third is rejected (%i-member service)',
    (members) => {
      const { world, send, events } = createService(service, { tokens: [TOKEN], size: 2, members })
      for (const number of [1, 2, 3]) {
        const baseUrl = `http://10.10.10.${number}`
        world.apply({
          kind: 'start',
          machine: `m${number}`,
          program: 'etcd',
          env: {},
          args: [
            `--name=m${number}`,
            '--enable-v2=true',
            `--discovery=${url}`,
            '--discovery-fallback=exit',
            `--initial-advertise-peer-urls=${baseUrl}:2380`,
            `--listen-peer-urls=${baseUrl}:2380`,
            `--advertise-client-urls=${baseUrl}:2379`,
            `--listen-client-urls=${baseUrl}:2379`,
          ],
        })
        world.runUntil(world.now + seconds(3))
      }
      const listed = JSON.parse(send('GET', 'http://10.10.10.1:2379/v2/members').body)

      expect(listed.members.map(({ name }: { name: string }) => name).sort()).toEqual(['m1', 'm2'])
      expect(events.filter(({ kind }) => kind === 'discovery.failed')).toEqual([
        {
          kind: 'discovery.failed',
          name: 'm3',
          memberId: expect.stringMatching(/^[0-9a-f]+$/),
          token: TOKEN,
          reason: 'cluster-full',
        },
      ])
    },
  )
})
