import { seconds } from '../../../../src/base/time.ts'
import type { EtcdVersion } from '../../../../src/base/version.ts'
import type { MethodName, RequestOf } from '../../../../src/etcd/api/methods.ts'
import type { MessageInit } from '../../../../src/etcd/api/schema.ts'
import { parseV3Response, type V3Response, v3Call } from '../../../../src/etcd/client/v3-call.ts'
import { Simulation } from '../../../../src/harness/engine/simulation.ts'
import type { SimulationOptions } from '../../../../src/harness/engine/simulation-options.ts'
import { scenario } from '../../../../src/harness/scenario/build.ts'
import { type GrpcBody, joinGrpcBodies } from '../../../../src/sim/network/http.ts'

const STARTUP_US = seconds(12)

/** Starts members `m1`, `m2`, ... and runs until they have elected a leader. */
export function startMembers(
  count: number,
  flags: readonly string[] = [],
  bugs: readonly string[] = [],
  { etcdVersion = '3.4', ...options }: SimulationOptions & { etcdVersion?: EtcdVersion } = {},
): Simulation {
  const names = Array.from({ length: count }, (_, index) => `m${index + 1}`)
  const ipOf = (name: string): string => `10.0.0.${name.slice(1)}`
  const cluster = names.map((name) => `${name}=http://${ipOf(name)}:2380`).join(',')
  const config = scenario({
    title: 'Members of version 3',
    'etcd-version': etcdVersion,
    seed: 'v3',
    machines: names.map((name) => ({ name, 'private-ipv4': ipOf(name), bare: true })),
    steps: names.map((name) => {
      const [peer, client] = [`http://${ipOf(name)}:2380`, `http://${ipOf(name)}:2379`]
      const args = [
        `--name=${name}`,
        `--initial-advertise-peer-urls=${peer}`,
        `--listen-peer-urls=${peer}`,
        `--advertise-client-urls=${client}`,
        `--listen-client-urls=${client}`,
        `--initial-cluster=${cluster}`,
        ...flags,
      ]
      return { at: '0s', start: { machine: name, flags: args } }
    }),
    bugs: [...bugs],
    duration: '1h',
  })
  const run = Simulation.start(config, options)
  run.runUntil(STARTUP_US)
  return run
}

let calls = 0

/** An in-flight v3 call. */
export interface PendingCall<M extends MethodName> {
  readonly id: string
  /** Returns the response received so far. */
  readonly received: () => V3Response<M>
  readonly isDone: () => boolean
}

/** Starts a v3 call without advancing time. */
export function startCall<M extends MethodName>(
  run: Simulation,
  member: string,
  method: M,
  message: MessageInit<RequestOf<M>>,
  token?: string,
): PendingCall<M> {
  calls += 1
  const id = `ask-${calls}`
  let body: GrpcBody | undefined
  let isDone = false
  const onChunk = ({
    event,
  }: {
    readonly event: { readonly id: string; readonly grpc?: GrpcBody }
  }) => {
    if (event.id === id && event.grpc !== undefined) body = joinGrpcBodies(body, event.grpc)
  }
  const onEnd = ({ event }: { readonly event: { readonly id: string } }): void => {
    if (event.id !== id) return
    isDone = true
    run.off('client.chunk', onChunk)
    run.off('client.responded', onEnd)
    run.off('client.failed', onEnd)
  }
  run.on('client.chunk', onChunk)
  run.on('client.responded', onEnd)
  run.on('client.failed', onEnd)
  const to = { host: `10.0.0.${member.slice(1)}`, port: 2379 }
  const metadata = token === undefined ? [] : [['token', token] as const]
  run.applyAction(
    v3Call({ id, from: 'operator', to, method, messages: [message], metadata, isOpen: true }),
  )
  return { id, received: () => parseV3Response(method, body), isDone: () => isDone }
}

/** Makes a v3 call and advances time until it completes, for at most 20 s. */
export function callRpc<M extends MethodName>(
  run: Simulation,
  member: string,
  method: M,
  message: MessageInit<RequestOf<M>>,
  token?: string,
): V3Response<M> {
  const pending = startCall(run, member, method, message, token)
  run.runUntil(pending.isDone, { by: run.now + seconds(20) })
  return pending.received()
}
