import { assert } from '../../../src/base/assert.ts'
import { days, type SimTime, seconds } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import type { Scenario } from '../../../src/harness/scenario/scenario.ts'
import { TOKEN, USER_DATA } from '../../../test/support/coreos-example.ts'
import { cpuSeconds, medianOf } from '../measure.ts'
import { bareCluster, clientUrl } from './cluster.ts'
import type { Cost } from './cost.ts'
import { generateSchedules, runSchedule } from './fuzz.ts'
import { type Api, CLIENTS, writeRequest } from './load.ts'

const CLUSTER = bareCluster(3)
const SETTLED = seconds(12)
const BATCHES = 20
/** Stops sampling after this much CPU time, even if batches remain. */
const TIMEOUT_SECONDS = 10

/**
 * Returns the minimum CPU time of many short batches, which is the least affected by machine load.
 */
function minCpuMs(batch: () => void): number {
  const start = cpuSeconds()
  let least = Number.POSITIVE_INFINITY
  for (let turn = 0; turn < BATCHES && cpuSeconds() - start < TIMEOUT_SECONDS; turn += 1) {
    const before = cpuSeconds()
    batch()
    least = Math.min(least, cpuSeconds() - before)
  }
  return least * 1000
}

/** Measures the start of three members until each knows the leader. */
export function ready(): Cost {
  const [warmUps, boots] = [100, 50]
  const times: SimTime[] = []
  const boot = (): void => {
    const run = Simulation.start(CLUSTER.scenario, { seed: `${times.length}` })
    const following = new Set<string | null>()
    run.on('raft.leader-changed', ({ machine }) => following.add(machine))
    run.runUntil(() => following.size === CLUSTER.names.length)
    times.push(run.now)
  }
  const bootMany = (): void => {
    for (let turn = 0; turn < boots; turn += 1) boot()
  }
  for (let turn = 0; turn < warmUps; turn += 1) boot()
  return { cpuMs: minCpuMs(bootMany) / boots, timeMs: medianOf(times) / 1000 }
}

/** Measures concurrent writes, sent to the members in round-robin order. */
export function write(api: Api, etcdVersion?: EtcdVersion): Cost {
  const [warmUps, writes] = [5000, 1000]
  const run = Simulation.start(bareCluster(3, etcdVersion).scenario)
  run.runUntil(SETTLED)
  let [written, responses] = [0, 0]
  run.on('client.responded', () => {
    responses += 1
  })
  const put = (): void => {
    written += 1
    const member = CLUSTER.names[written % CLUSTER.names.length] ?? ''
    const { path, ...request } = writeRequest(api, written)
    run.applyAction({
      kind: 'request',
      id: `w${written}`,
      from: 'operator',
      url: `${clientUrl(member)}${path}`,
      ...request,
      redirects: 0,
      timeoutUs: seconds(5),
    })
  }
  const putMany = (count: number): void => {
    const enough = responses + count
    while (responses < enough) {
      while (written - responses < CLIENTS) put()
      const before = responses
      run.runUntil(() => responses > before)
    }
  }
  putMany(warmUps)
  const cpuMs = minCpuMs(() => putMany(writes)) / writes
  run.runUntil(run.now + seconds(1))
  assert(responses === written, 'every write gets a response')
  return { cpuMs, timeMs: 0 }
}

/** Measures a failover: the leader is paused until another member is elected. */
export function leaderLost(): Cost {
  const [warmUps, losses] = [100, 50]
  const run = Simulation.start(CLUSTER.scenario)
  run.runUntil(SETTLED)
  const times: SimTime[] = []
  let leader = run.members().find(({ view }) => view.role === 'leader')?.machine ?? ''
  let changes = 0
  run.on('raft.became-leader', ({ machine }) => {
    leader = machine ?? ''
    changes += 1
  })
  let cpu = 0
  const lose = (): void => {
    const [lost, from, before] = [leader, run.now, changes]
    const start = cpuSeconds()
    run.applyAction({ kind: 'pause', machine: lost })
    run.runUntil(() => changes > before)
    cpu += cpuSeconds() - start
    times.push(run.now - from)
    run.applyAction({ kind: 'resume', machine: lost })
    run.runUntil(run.now + seconds(5))
  }
  for (let turn = 0; turn < warmUps; turn += 1) lose()
  let least = Number.POSITIVE_INFINITY
  for (let batch = 0; batch < BATCHES; batch += 1) {
    cpu = 0
    for (let turn = 0; turn < losses; turn += 1) lose()
    least = Math.min(least, cpu)
  }
  return { cpuMs: (least * 1000) / losses, timeMs: medianOf(times) / 1000 }
}

/** The three machines of the CoreOS discovery document. */
const COREOS = scenario({
  title: 'Three idle members of etcd 0.4',
  'etcd-version': '0.4',
  seed: 'bench',
  discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
  machines: CLUSTER.names.map((name, index) => ({
    name,
    'private-ipv4': `10.10.10.${index + 1}`,
    'boot-at': `${index}s`,
    'user-data': USER_DATA,
  })),
  duration: '8d',
})

/** Measures seven idle days of three members. */
export function idleWeek(etcdVersion: '3.4' | '0.4'): Cost {
  const cluster: Scenario = etcdVersion === '3.4' ? CLUSTER.scenario : COREOS
  const settled = seconds(30)
  const [warmUps, seeds] = [4, 3]
  const runs = Array.from({ length: (warmUps + BATCHES) * seeds }, (_, turn) => {
    const run = Simulation.start(cluster, { seed: `${turn % seeds}` })
    run.runUntil(settled)
    return run
  })
  const runWeek = (): void => {
    for (const run of runs.splice(-seeds)) run.runUntil(settled + days(7))
  }
  for (let turn = 0; turn < warmUps; turn += 1) runWeek()
  const cpuMs = minCpuMs(runWeek) / seeds
  return { cpuMs, timeMs: days(7) / 1000 }
}

/** Measures the average fuzz run. */
export function fuzzRun(): Cost {
  const [warmUps, count] = [48, 12]
  const schedules = generateSchedules(count)
  const all = (): void => {
    for (const [index, schedule] of schedules.entries()) runSchedule(schedule, `${index}`)
  }
  for (let turn = 0; turn < warmUps / count; turn += 1) all()
  return { cpuMs: minCpuMs(all) / count, timeMs: 90_000 }
}
