import { assert } from '../../../src/base/assert.ts'
import { days, type SimTime, seconds } from '../../../src/base/time.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import type { Scenario } from '../../../src/harness/scenario/scenario.ts'
import { TOKEN, USER_DATA } from '../../../test/support/seed-document.ts'
import { cpuSeconds, medianOf } from '../measure.ts'
import { bareCluster, clientUrl } from './cluster.ts'
import type { Cost } from './cost.ts'
import { livesThrough, stormsOf } from './fuzz.ts'
import { type Api, CLIENTS, writeOf } from './load.ts'

const CLUSTER = bareCluster(3)
const SETTLED = seconds(12)
const BATCHES = 20
/** One time after the other until so many CPU seconds are spent, or all batches are done. */
const TIMEOUT_SECONDS = 10

/** CPU milliseconds of a batch: the least of many short ones, for others use the machine, too. */
function leastCpuMs(batch: () => void): number {
  const begun = cpuSeconds()
  let least = Number.POSITIVE_INFINITY
  for (let turn = 0; turn < BATCHES && cpuSeconds() - begun < TIMEOUT_SECONDS; turn += 1) {
    const before = cpuSeconds()
    batch()
    least = Math.min(least, cpuSeconds() - before)
  }
  return least * 1000
}

/** Three members start, until each knows who leads. */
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
  return { cpuMs: leastCpuMs(bootMany) / boots, timeMs: medianOf(times) / 1000 }
}

/** Writes of many clients, asked of all members by turns. */
export function write(api: Api): Cost {
  const [warmUps, writes] = [5000, 1000]
  const run = Simulation.start(CLUSTER.scenario)
  run.runUntil(SETTLED)
  let [written, answered] = [0, 0]
  run.on('client.responded', () => {
    answered += 1
  })
  const put = (): void => {
    written += 1
    const member = CLUSTER.names[written % CLUSTER.names.length] ?? ''
    const { path, ...asked } = writeOf(api, written)
    run.apply({
      kind: 'request',
      id: `w${written}`,
      via: 'operator',
      url: `${clientUrl(member)}${path}`,
      ...asked,
      redirects: 0,
      timeoutUs: seconds(5),
    })
  }
  const putMany = (count: number): void => {
    const enough = answered + count
    while (answered < enough) {
      while (written - answered < CLIENTS) put()
      const before = answered
      run.runUntil(() => answered > before)
    }
  }
  putMany(warmUps)
  const cpuMs = leastCpuMs(() => putMany(writes)) / writes
  run.runUntil(run.now + seconds(1))
  assert(answered === written, 'every write is answered')
  return { cpuMs, timeMs: 0 }
}

/** The leader stands still, until another member leads. */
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
    const begun = cpuSeconds()
    run.apply({ kind: 'pause', machine: lost })
    run.runUntil(() => changes > before)
    cpu += cpuSeconds() - begun
    times.push(run.now - from)
    run.apply({ kind: 'resume', machine: lost })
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

/** Three machines of the CoreOS document. */
const COREOS = scenario({
  title: 'Three idle members of etcd 0.4',
  edition: '0.4',
  seed: 'bench',
  discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
  machines: CLUSTER.names.map((name, place) => ({
    name,
    'private-ipv4': `10.10.10.${place + 1}`,
    boots: `${place}s`,
    'user-data': USER_DATA,
  })),
  ends: '8d',
})

/** Three members live through seven days in which nobody asks anything of them. */
export function quietWeek(edition: '3.4' | '0.4'): Cost {
  const story: Scenario = edition === '3.4' ? CLUSTER.scenario : COREOS
  const settled = seconds(30)
  const [warmUps, seeds] = [4, 3]
  const runs = Array.from({ length: (warmUps + BATCHES) * seeds }, (_, turn) => {
    const run = Simulation.start(story, { seed: `${turn % seeds}` })
    run.runUntil(settled)
    return run
  })
  const live = (): void => {
    for (const run of runs.splice(-seeds)) run.runUntil(settled + days(7))
  }
  for (let turn = 0; turn < warmUps; turn += 1) live()
  const cpuMs = leastCpuMs(live) / seeds
  return { cpuMs, timeMs: days(7) / 1000 }
}

/** One of several storms. */
export function storm(): Cost {
  const [warmUps, count] = [48, 12]
  const storms = stormsOf(count)
  const all = (): void => {
    for (const [place, weather] of storms.entries()) livesThrough(weather, `${place}`)
  }
  for (let turn = 0; turn < warmUps / count; turn += 1) all()
  return { cpuMs: leastCpuMs(all) / count, timeMs: 90_000 }
}
