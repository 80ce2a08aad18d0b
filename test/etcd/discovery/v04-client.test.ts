import { describe, expect, test } from 'vitest'
import { days, ms, seconds } from '../../../src/base/time.ts'
import { discoveryService2014 } from '../../../src/etcd/discovery/service/2014/program.ts'
import { DISCOVERY_HEARTBEAT_INTERVAL_US } from '../../../src/etcd/discovery/v04/client.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import { Lab } from './lab.ts'
import { discoverer } from './machine.ts'
import { storage } from './storage.ts'

const TOKEN = '506f6c1bc729377252232a0121247119'
const SERVICE = '10.10.10.200'
const UNREACHABLE =
  '501: All the given peers are not reachable (Tried to connect to each peer twice and failed) [0]'

/**
 * Creates a lab with a discovery service and its backing etcd. `boot(n)` starts discovery on
 * 10.10.10.n.
 */
function labWithService() {
  const lab = new Lab()
  lab.names.set('discovery.etcd.io', SERVICE)
  const backend = lab.start(SERVICE, storage, { port: 4001 })
  lab.start(SERVICE, discoveryService2014, { env: new Map(), args: [] })
  return { lab, backend, boot: (n: number, url?: string) => bootOn(lab, n, url) }
}

function bootOn(lab: Lab, n: number, url = `https://discovery.etcd.io/${TOKEN}`) {
  const peerUrl = `http://10.10.10.${n}:7001`
  return lab.start(`10.10.10.${n}`, discoverer, { url, name: `name${n}`, peerUrl })
}

/** A server that responds with the given statuses in order. Status 0 drops the connection. */
const statusServer = (statuses: readonly number[], body = ''): Program<number[], object> => ({
  name: 'status-server',
  timers: [],
  start(system) {
    system.listen(80)
    return [...statuses]
  },
  handle(rest, input, system) {
    if (input.kind !== 'request') return
    const status = rest.shift() ?? 0
    const headers = [['Location', '/elsewhere']] as const
    if (status === 0) system.drop(input.exchange)
    else system.sendResponse(input.exchange, { status, headers }, body)
  },
  clone: (rest) => [...rest],
})

describe('successful discovery', () => {
  test('the first machine registers and creates _state without listing peers', () => {
    const { lab, boot } = labWithService()

    const first = boot(1)
    lab.run(seconds(1))

    expect(first.outcomes).toEqual([{ kind: 'initial-leader' }])
    expect(
      lab.wire.map(({ request, port }) => `${request.method} ${port} ${request.path}`),
    ).toEqual([`PUT 443 //${TOKEN}/name1`, `PUT 443 //${TOKEN}/_state?prevExist=false`])
    expect(lab.events.map(({ event }) => event)).toEqual([
      {
        kind: 'discovery.registered',
        token: TOKEN,
        name: 'name1',
        memberId: 'name1',
        peerUrl: 'http://10.10.10.1:7001',
      },
      { kind: 'discovery.state-created', token: TOKEN, name: 'name1', memberId: 'name1' },
    ])
  })

  test('a later machine gets the other machines in response order', () => {
    const { lab, boot } = labWithService()

    boot(1)
    lab.run(seconds(1))
    boot(2)
    lab.run(seconds(2))
    const third = boot(3)
    lab.run(seconds(3))

    expect(third.outcomes).toEqual([
      { kind: 'peers', peers: ['10.10.10.1:7001', '10.10.10.2:7001'] },
    ])
    const common = { token: TOKEN, name: 'name3', memberId: 'name3' }
    expect(lab.events.filter(({ ip }) => ip === '10.10.10.3').map(({ event }) => event)).toEqual([
      { kind: 'discovery.registered', ...common, peerUrl: 'http://10.10.10.3:7001' },
      { kind: 'discovery.state-found', ...common },
      {
        kind: 'discovery.peers-listed',
        ...common,
        peers: ['http://10.10.10.1:7001', 'http://10.10.10.2:7001'],
      },
    ])
  })

  test('exactly one of two racing machines bootstraps', () => {
    const { lab, boot } = labWithService()

    const both = [boot(1), boot(2)]
    lab.run(seconds(1))

    expect(both.flatMap(({ outcomes }) => outcomes)).toEqual([
      { kind: 'initial-leader' },
      { kind: 'peers', peers: ['10.10.10.1:7001'] },
    ])
  })

  test('a self-hosted /v2/keys URL uses its own port and no doubled slash', () => {
    const lab = new Lab()
    lab.start('10.10.10.12', storage, { port: 4001 })

    const first = bootOn(lab, 1, 'http://10.10.10.12:4001/v2/keys/_etcd/registry/my-cluster')
    lab.run(seconds(1))

    expect(first.outcomes).toEqual([{ kind: 'initial-leader' }])
    expect(
      lab.wire.map(({ request, port }) => `${request.method} ${port} ${request.path}`),
    ).toEqual([
      'PUT 4001 /v2/keys/_etcd/registry/my-cluster/name1',
      'PUT 4001 /v2/keys/_etcd/registry/my-cluster/_state?prevExist=false',
    ])
    expect(lab.lines('10.10.10.1')[0]).toBe(
      'INFO      | Discovery via http://10.10.10.12:4001 using prefix _etcd/registry/my-cluster.',
    )
  })

  test('strips the query and trailing slash of the discovery URL from requests', () => {
    const { lab, boot } = labWithService()

    boot(1, `http://${SERVICE}/${TOKEN}/?size=3`)
    lab.run(seconds(1))

    expect(lab.wire.map(({ request }) => request.path)).toEqual([
      `//${TOKEN}/name1`,
      `//${TOKEN}/_state?prevExist=false`,
    ])
    expect(lab.lines('10.10.10.1')[0]).toBe(
      `INFO      | Discovery via http://${SERVICE} using prefix /${TOKEN}/.`,
    )
  })
})

describe('failed discovery', () => {
  const failure = (lab: Lab, started: ReturnType<typeof bootOn>) => ({
    outcomes: started.outcomes,
    attempts: lab.wire.map(({ t }) => t),
    failedAt: lab.journal.at(-1)?.t,
  })
  const unreachable = { kind: 'failed', error: UNREACHABLE, reason: 'service-unreachable' }

  test('fails after two attempts and 0.4 s when the connection is refused', () => {
    const lab = new Lab()
    const machine = bootOn(lab, 1, `http://${SERVICE}/${TOKEN}`)
    lab.run(seconds(9))

    expect(failure(lab, machine)).toEqual({
      outcomes: [unreachable],
      attempts: [0, ms(201)],
      failedAt: ms(402),
    })
    expect(lab.lines('10.10.10.1').slice(1)).toEqual([
      `WARNING   | Discovery encountered an error: ${UNREACHABLE}`,
    ])
  })

  test('fails after two attempts and 2.4 s when the dial times out', () => {
    const lab = new Lab()
    lab.reach.set(SERVICE, 'silent')
    const machine = bootOn(lab, 1, `http://${SERVICE}/${TOKEN}`)
    lab.run(seconds(9))

    expect(failure(lab, machine)).toEqual({
      outcomes: [unreachable],
      attempts: [0, ms(1200)],
      failedAt: ms(2400),
    })
  })

  test('fails after two attempts and 0.4 s when the host name does not resolve', () => {
    const lab = new Lab()
    const machine = bootOn(lab, 1, `http://no-such-host.invalid/${TOKEN}`)
    lab.run(seconds(9))

    expect(failure(lab, machine)).toEqual({
      outcomes: [unreachable],
      attempts: [0, ms(200)],
      failedAt: ms(400),
    })
  })

  test('fails after two closed connections when the backing etcd is down', () => {
    const lab = new Lab()
    lab.start(SERVICE, discoveryService2014, { env: new Map(), args: [] })
    const machine = bootOn(lab, 1, `http://${SERVICE}/${TOKEN}`)
    lab.run(seconds(9))

    expect(machine.outcomes).toEqual([unreachable])
    expect(lab.wire.map(({ t, status }) => ({ t, status }))).toEqual([
      { t: 0, status: null },
      { t: ms(202), status: null },
    ])
  })

  test('blocks forever when the service accepts the connection but never responds', () => {
    const lab = new Lab()
    lab.start(SERVICE, { ...statusServer([]), handle: () => undefined }, {})
    const machine = bootOn(lab, 1, `http://${SERVICE}/${TOKEN}`)
    lab.run(days(2))

    expect(machine.outcomes).toEqual([])
    expect(lab.wire.length).toBe(1)
  })

  test('retries status 500 after 200 ms, and other unexpected statuses immediately', () => {
    const times = (statuses: number[]) => {
      const lab = new Lab()
      lab.start(SERVICE, statusServer(statuses), {})
      const machine = bootOn(lab, 1, `http://${SERVICE}/${TOKEN}`)
      lab.run(seconds(9))
      return failure(lab, machine)
    }

    expect(times([500, 500])).toEqual({
      outcomes: [unreachable],
      attempts: [0, ms(201)],
      failedAt: ms(402),
    })
    expect(times([503, 502])).toEqual({
      outcomes: [unreachable],
      attempts: [0, ms(1)],
      failedAt: ms(2),
    })
  })

  test('counts a redirect loop as one failed attempt of ten requests', () => {
    const lab = new Lab()
    lab.start(SERVICE, statusServer(Array(40).fill(307)), {})
    const machine = bootOn(lab, 1, `http://${SERVICE}/${TOKEN}`)
    lab.run(seconds(9))

    expect(machine.outcomes).toEqual([unreachable])
    expect(lab.wire.length).toBe(20)
    expect(lab.wire[1]?.request.headers).toContainEqual([
      'Referer',
      `http://${SERVICE}//${TOKEN}/name1`,
    ])
  })

  test('fails without sending a request when the URL has no scheme', () => {
    const lab = new Lab()
    const machine = bootOn(lab, 1, `discovery.etcd.io/${TOKEN}`)
    lab.run(seconds(9))

    expect(failure(lab, machine)).toEqual({
      outcomes: [unreachable],
      attempts: [],
      failedAt: ms(400),
    })
  })

  test('fails immediately on an invalid URL and logs only the parse error', () => {
    const lab = new Lab()
    const machine = bootOn(lab, 1, ':foo')
    lab.run(seconds(9))

    const error = 'parse ":foo": missing protocol scheme'
    expect(machine.outcomes).toEqual([{ kind: 'failed', error, reason: 'service-error' }])
    expect(lab.lines('10.10.10.1')).toEqual([
      `WARNING   | Discovery encountered an error: ${error}`,
    ])
  })

  test('reports a malformed token as a service error', () => {
    const { lab, boot } = labWithService()
    const machine = boot(1, `http://${SERVICE}/my-own-word`)
    lab.run(seconds(1))

    const error = "invalid character 'p' after top-level value"
    expect(machine.outcomes).toEqual([{ kind: 'failed', error, reason: 'service-error' }])
  })

  test('fails but stays registered when _state exists and no peer is listed', () => {
    const { lab, backend, boot } = labWithService()
    backend.values.set(`/_etcd/registry/${TOKEN}/_state`, 'started')
    const machine = boot(1)
    lab.run(seconds(1))

    expect(machine.outcomes).toEqual([
      {
        kind: 'failed',
        error: 'Discovery found an initialized cluster but no reachable peers are registered.',
        reason: 'no-peer-listed',
      },
    ])
    expect([...backend.values.keys()]).toEqual([
      `/_etcd/registry/${TOKEN}/_state`,
      `/_etcd/registry/${TOKEN}/name1`,
    ])
  })

  test('no machine bootstraps when the response to creating _state is lost', () => {
    const { lab, boot } = labWithService()
    let isLost = false
    lab.dropsResponse = ({ request, to }) => {
      if (isLost || to !== SERVICE || !request.path.includes('_state')) return false
      // Drop only the response to the machine, not the backing etcd's response to the service.
      isLost = request.path.startsWith('//')
      return isLost
    }

    const first = boot(1)
    lab.run(seconds(1))
    const second = boot(2)
    lab.run(seconds(2))

    expect(first.outcomes).toMatchObject([{ kind: 'failed', reason: 'no-peer-listed' }])
    expect(second.outcomes).toEqual([{ kind: 'peers', peers: ['10.10.10.1:7001'] }])
  })
})

describe('registration heartbeat', () => {
  test('refreshes the registration every 21 hours', () => {
    const { lab, boot } = labWithService()
    boot(1)
    lab.run(days(3))

    const heartbeats = lab.wire.filter(({ request }) => request.path === `//${TOKEN}/name1`)
    const first = heartbeats[0]?.t ?? 0
    expect(DISCOVERY_HEARTBEAT_INTERVAL_US).toBe(seconds(75_600))
    expect(
      heartbeats.map(({ t }) => Math.round((t - first) / DISCOVERY_HEARTBEAT_INTERVAL_US)),
    ).toEqual([0, 1, 2, 3])
    expect(lab.events.filter(({ event }) => event.kind === 'discovery.heartbeat-sent').length).toBe(
      3,
    )
  })

  test('logs a warning when a refresh fails and does not retry before the next interval', () => {
    const { lab, boot } = labWithService()
    boot(1)
    lab.run(seconds(1))
    lab.reach.set(SERVICE, 'refusing')
    lab.run(days(2))

    expect(lab.lines('10.10.10.1').slice(3)).toEqual([
      `WARNING   | Discovery heartbeat failed: ${UNREACHABLE}`,
      `WARNING   | Discovery heartbeat failed: ${UNREACHABLE}`,
    ])
  })

  test('does not start when the first registration failed', () => {
    const { lab, boot } = labWithService()
    lab.reach.set(SERVICE, 'refusing')
    boot(1)
    lab.run(seconds(1))
    lab.reach.set(SERVICE, 'up')
    lab.run(days(3))

    expect(lab.wire.length).toBe(2)
  })
})
