import { spawn, spawnSync } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { present } from '../../../src/base/assert.ts'
import { type RealMember, startRealCluster } from '../../../test/interop/real-member.ts'
import { medianOf } from '../measure.ts'
import type { Cost } from './cost.ts'
import { type Api, CLIENTS, type Write, writeOf } from './load.ts'

/** Loopback addresses of this process alone: other checkouts may measure at the same time. */
const BASE = `127.78.${process.pid % 250}`
const MEMBERS = 3
/** No measurement takes half as long. */
const LIMIT_MS = 120_000

/** The version of the etcd that is installed here; undefined without one. */
export function installedEtcd(): string | undefined {
  const { stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' })
  return /^etcd Version: (\S+)/m.exec(stdout ?? '')?.[1]
}

/**
 * Gives this process a folder of its own for temporary files. A shell waits beside it, and removes the
 * folder when the process is gone: killed, too, when no handler of ours would run.
 */
function useOwnFolder(): void {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-bench-'))
  const removal = 'cat; for try in 1 2 3 4 5; do rm -rf "$0" && break; sleep 0.2; done'
  const waiting = spawn('sh', ['-c', removal, folder], {
    // Out of reach of Ctrl-C.
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  waiting.unref()
  if (waiting.stdin instanceof Socket) waiting.stdin.unref()
  // Members make their directories in it. They end with this process: `Child` sees to that.
  process.env.TMPDIR = folder
}

/** Ends this process when whoever started it has gone, and when it takes too long. */
function endInTime(): void {
  const { ppid } = process
  const limit = performance.now() + LIMIT_MS
  const look = (): void => {
    if (process.ppid !== ppid) process.exit(1)
    if (performance.now() < limit) return
    console.error(`Real members of etcd took longer than ${LIMIT_MS / 1000} s.`)
    process.exit(1)
  }
  setInterval(look, 200).unref()
}

/** Starts three members, waits until each knows who leads, and ends them after their use. */
async function withMembers<Result>(
  use: (members: readonly RealMember[]) => Result | Promise<Result>,
): Promise<Result> {
  const members = startRealCluster(BASE, MEMBERS)
  await Promise.all(members.map((member) => member.process.printed(' elected leader ', 'err')))
  const result = await use(members)
  await Promise.all(members.map((member) => member.stop()))
  return result
}

/** CPU milliseconds of all members so far. */
const computedMs = (members: readonly RealMember[]): number =>
  members.reduce((sum, member) => sum + member.process.computedSeconds * 1000, 0)

async function ready(): Promise<Cost> {
  const costs: Cost[] = []
  for (let turn = 0; turn < 5; turn += 1) {
    const begun = performance.now()
    const cost = (members: readonly RealMember[]): Cost => {
      return { cpuMs: computedMs(members), timeMs: performance.now() - begun }
    }
    costs.push(await withMembers(cost))
  }
  return {
    cpuMs: Math.min(...costs.map(({ cpuMs }) => cpuMs)),
    timeMs: medianOf(costs.map(({ timeMs }) => timeMs)),
  }
}

async function write(members: readonly RealMember[], api: Api): Promise<Cost> {
  const writes = 6000
  await Promise.all(members.map((member) => member.ready()))
  const agent = new Agent({ keepAlive: true })
  let written = 0
  const putUpTo = async (last: number): Promise<void> => {
    while (written < last) {
      written += 1
      const { client } = present(members[written % MEMBERS], 'there are members')
      await putKey(client, writeOf(api, written), agent)
    }
  }
  const spent: number[] = []
  // The first of them warms up.
  for (let batch = 0; batch < 4; batch += 1) {
    const before = computedMs(members)
    const last = written + writes
    await Promise.all(Array.from({ length: CLIENTS }, () => putUpTo(last)))
    spent.push(computedMs(members) - before)
  }
  agent.destroy()
  return { cpuMs: Math.min(...spent) / writes, timeMs: 0 }
}

function putKey(client: string, asked: Write, agent: Agent): Promise<void> {
  return new Promise((resolve, reject) => {
    const { method, path, body } = asked
    const headers = Object.fromEntries(asked.headers)
    const put = request(`${client}${path}`, { method, agent, headers }, (answer) => {
      const isWritten = answer.statusCode === 200 || answer.statusCode === 201
      answer.resume().on('end', () => {
        if (isWritten) resolve()
        else reject(new Error(`${method} ${client}${path} was answered with ${answer.statusCode}.`))
      })
    })
    put.on('error', reject).end(body)
  })
}

const BECAME_LEADER = ' became leader at term '

async function leaderLost(members: readonly RealMember[]): Promise<Cost> {
  const losses = 5
  let leader = members.find(({ process: { err } }) => err.includes(BECAME_LEADER))
  const times: number[] = []
  let cpuMs = 0
  for (let turn = 0; turn < losses; turn += 1) {
    const lost = present(leader, 'a cluster has a leader')
    const others = members.filter((member) => member !== lost)
    // Whoever has just come back is given the time to follow.
    await new Promise((resolve) => setTimeout(resolve, 1000))
    const [begun, before] = [performance.now(), computedMs(members)]
    lost.process.kill('SIGSTOP')
    leader = await Promise.any(others.map(nextLeadership))
    times.push(performance.now() - begun)
    cpuMs += computedMs(members) - before
    lost.process.kill('SIGCONT')
  }
  return { cpuMs: cpuMs / losses, timeMs: medianOf(times) }
}

/** Resolves when a member leads anew. */
async function nextLeadership(member: RealMember): Promise<RealMember> {
  await member.process.printed(BECAME_LEADER, 'err', member.process.err.length)
  return member
}

const MEASURES: ReadonlyMap<string, () => Promise<Cost>> = new Map([
  ['ready', ready],
  ['write', () => withMembers((members) => write(members, 'v2'))],
  ['write-v3', () => withMembers((members) => write(members, 'v3'))],
  ['leader', () => withMembers(leaderLost)],
])

/** Measures real members of etcd on loopback addresses; undefined for what they are not asked. */
export async function measureReal(what: string): Promise<Cost | undefined> {
  const measure = MEASURES.get(what)
  if (measure === undefined) return undefined
  useOwnFolder()
  endInTime()
  return measure()
}
