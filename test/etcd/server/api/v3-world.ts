import { seconds } from '../../../../src/base/time.ts'
import type { MethodName, RequestOf } from '../../../../src/etcd/api/methods.ts'
import type { Draft } from '../../../../src/etcd/api/schema.ts'
import { readV3Answer, type V3Answer, v3Call } from '../../../../src/etcd/client/v3-call.ts'
import { Simulation } from '../../../../src/harness/run/simulation.ts'
import { scenario } from '../../../../src/harness/scenario/build.ts'

const SETTLED = seconds(12)

/** The simulated members `m1`, `m2` ... lead and follow, and nobody has asked them anything. */
export function startMembers(
  count: number,
  flags: readonly string[] = [],
  bugs: readonly string[] = [],
): Simulation {
  const names = Array.from({ length: count }, (_, place) => `m${place + 1}`)
  const ipOf = (name: string): string => `10.0.0.${name.slice(1)}`
  const cluster = names.map((name) => `${name}=http://${ipOf(name)}:2380`).join(',')
  const story = scenario({
    title: 'Members of version 3',
    edition: '3.4',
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
      return { at: '0s', do: { start: { machine: name, args } } }
    }),
    bugs: [...bugs],
    ends: '1h',
  })
  const run = Simulation.start(story)
  run.runUntil(SETTLED)
  return run
}

let calls = 0

/** A call that is under way. */
export interface Asked<M extends MethodName> {
  readonly id: string
  /** What has come so far. */
  readonly heard: () => V3Answer<M>
  readonly isOver: () => boolean
}

/** Begins a call. */
export function begin<M extends MethodName>(
  run: Simulation,
  member: string,
  method: M,
  message: Draft<RequestOf<M>>,
): Asked<M> {
  calls += 1
  const id = `ask-${calls}`
  let [body, isOver] = ['', false]
  const take = ({ event }: { readonly event: { readonly id: string; readonly body: string } }) => {
    if (event.id === id) body += event.body
  }
  const end = ({ event }: { readonly event: { readonly id: string } }): void => {
    if (event.id !== id) return
    isOver = true
    run.off('client.chunk', take)
    run.off('client.responded', end)
    run.off('client.failed', end)
  }
  run.on('client.chunk', take)
  run.on('client.responded', end)
  run.on('client.failed', end)
  const to = { host: `10.0.0.${member.slice(1)}`, port: 2379 }
  run.apply(v3Call({ id, via: 'operator', to, method, messages: [message], isOpen: true }))
  return { id, heard: () => readV3Answer(method, body), isOver: () => isOver }
}

/** Makes a call, and lets time pass until it is answered. */
export function ask<M extends MethodName>(
  run: Simulation,
  member: string,
  method: M,
  message: Draft<RequestOf<M>>,
): V3Answer<M> {
  const asked = begin(run, member, method, message)
  run.runUntil(asked.isOver, { by: run.now + seconds(20) })
  return asked.heard()
}
