import { readdirSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parseDiscoveryUrl } from '../../../src/etcd/discovery/discovery-url.ts'
import { parseRequestTarget } from '../../../src/sim/network/request-url.ts'
import { Lab } from './lab.ts'
import { discoverer } from './machine.ts'
import type { RecordedExchange, RecordedStart, Recording } from './recording.ts'
import { readRecording, replayServer } from './recording.ts'

const NAMES = readdirSync(new URL('../../fixtures/etcd-0.4/', import.meta.url))
  .filter((file) => file.endsWith('.json'))
  .map((file) => file.slice(0, -'.json'.length))

const ADDRESSES = new Map([['discovery', '10.10.10.200']])
for (let number = 1; number <= 12; number += 1) ADDRESSES.set(`m${number}`, `10.10.10.${number}`)

/** The recorded discovery requests and log lines of one boot of a machine. */
interface Boot {
  readonly start: RecordedStart
  readonly exchanges: readonly RecordedExchange[]
  readonly refusedDials: number
  readonly timedOutDials: number
  readonly lines: readonly string[]
}

function bootsOf(recording: Recording): Boot[] {
  const starts = recording.operations.filter((operation) => operation.kind === 'start')
  return (
    starts
      .map((start) => {
        const next = starts.find((item) => item.machine === start.machine && item.boot > start.boot)
        const isWithin = (t: number) => t >= start.t_ms && t < (next?.t_ms ?? Infinity)
        const failures = recording.connectionFailures
          .filter((failure) => failure.from === start.machine && failure.to === 'discovery')
          .flatMap(({ result, t_ms }) => t_ms.filter(isWithin).map(() => result))
        return {
          start,
          exchanges: recording.timeline.filter(
            (item) =>
              item.from === start.machine &&
              (item.path.startsWith('//') || item.path.startsWith('/v2/keys/_etcd/registry')) &&
              isWithin(item.t_ms),
          ),
          refusedDials: failures.filter((result) => result.includes('refused')).length,
          timedOutDials: failures.filter((result) => result.includes('no answer')).length,
          lines: (recording.logs[start.machine] ?? [])
            .filter((line) => line.boot === start.boot)
            .map((line) => line.line.replace(/^\[etcd\] .{19} /, ''))
            .filter((line) => / \| Discovery /.test(line)),
        }
      })
      // Skip boots that never reach discovery: a restarted standby, or an early exit.
      .filter((boot) => boot.lines.length > 0)
  )
}

/** Runs the client against the recorded responses. */
function replay(boot: Boot) {
  const { env } = boot.start
  const url = env.ETCD_DISCOVERY ?? ''
  const lab = new Lab()
  for (const [machine, ip] of ADDRESSES) {
    const responses = boot.exchanges.filter((exchange) => exchange.to === machine)
    if (responses.length > 0) lab.start(ip, replayServer, responses)
  }
  const serviceHost = parseRequestTarget(url)?.endpoint.host ?? ''
  if (boot.refusedDials > 0) lab.reach.set(serviceHost, 'refusing')
  if (boot.timedOutDials > 0) lab.reach.set(serviceHost, 'silent')
  const clientIp = '10.10.10.99'
  const options = { url, name: env.ETCD_NAME ?? '', peerUrl: `http://${env.ETCD_PEER_ADDR}` }
  const state = lab.start(clientIp, discoverer, options)
  lab.run(10_000_000)
  return { lab, me: clientIp, state }
}

const toExpected = (item: RecordedExchange) => ({
  to: ADDRESSES.get(item.to),
  method: item.method,
  path: item.path,
  headers: Object.entries(item.requestHeaders),
  body: item.body ?? '',
  status: item.status,
})

/** Recordings that use a discovery service. */
const WITH_DISCOVERY = NAMES.filter((name) => bootsOf(readRecording(name)).length > 0)

describe.each(WITH_DISCOVERY)('recording %s', (name) => {
  const boots = bootsOf(readRecording(name))

  test('requests and log lines match real etcd', () => {
    for (const boot of boots) {
      const { lab, me: clientIp } = replay(boot)

      const requests = lab.wire.map(({ to, request, status }) => ({
        to,
        method: request.method,
        path: request.path,
        headers: request.headers.map(([key, value]) => [key, value]),
        body: request.body,
        status,
      }))
      if (boot.refusedDials + boot.timedOutDials > 0) {
        expect(requests.map((item) => item.status)).toEqual([null, null])
        expect(boot.refusedDials + boot.timedOutDials).toBe(2)
      } else if (boot.exchanges.length > 0) expect(requests).toEqual(boot.exchanges.map(toExpected))
      expect(lab.lines(clientIp)).toEqual(boot.lines)
    }
  })

  test('parses the discovery URL into the logged base and prefix', () => {
    for (const boot of boots) {
      const result = parseDiscoveryUrl(boot.start.env.ETCD_DISCOVERY ?? '')
      if (result.kind !== 'parsed') throw new Error('invalid discovery URL in the recording')
      const { base, prefix } = result.url
      expect(boot.lines[0]).toBe(`INFO      | Discovery via ${base} using prefix ${prefix}.`)
    }
  })
})
