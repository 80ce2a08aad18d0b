import { spawn } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertDefined } from '../../../src/base/assert.ts'
import { findInstallations } from '../../../src/interop/confirm/installations.ts'
import { type RealMember, startRealCluster } from '../../../test/real/real-member.ts'
import { cpuSeconds, medianOf } from '../measure.ts'
import { issueTwoTickets } from './application.ts'
import type { Cost } from './cost.ts'
import { type Api, CLIENTS, type Write, writeRequest } from './load.ts'

/** A loopback range per process, so that several checkouts can measure at the same time. */
const BASE = `127.78.${process.pid % 250}`
const MEMBERS = 3
/** Timeout for a measurement: more than twice its usual duration. */
const LIMIT_MS = 120_000

/** Returns the version of the `etcd` on the PATH, or undefined if there is none. */
export function installedEtcd(): string | undefined {
  return findInstallations(process.env.PATH ?? '')[0]?.release
}

/**
 * Points TMPDIR to a new directory. A detached shell removes it when this process exits, which also
 * works after SIGKILL.
 */
function useTemporaryFolder(): void {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-bench-'))
  const removal = 'cat; for try in 1 2 3 4 5; do rm -rf "$0" && break; sleep 0.2; done'
  const waiting = spawn('sh', ['-c', removal, folder], {
    // Keeps Ctrl-C from reaching the shell.
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  waiting.unref()
  if (waiting.stdin instanceof Socket) waiting.stdin.unref()
  // Members create their data directories here. `Child` kills them when this process exits.
  process.env.TMPDIR = folder
}

/** Exits when the parent process dies or the measurement times out. */
function startWatchdog(): void {
  const { ppid } = process
  const limit = performance.now() + LIMIT_MS
  const poll = (): void => {
    if (process.ppid !== ppid) process.exit(1)
    if (performance.now() < limit) return
    console.error(`Real members of etcd took longer than ${LIMIT_MS / 1000} s.`)
    process.exit(1)
  }
  setInterval(poll, 200).unref()
}

/** Starts three members, waits until each knows the leader, calls `use` and stops them. */
async function withMembers<Result>(
  use: (members: readonly RealMember[]) => Result | Promise<Result>,
): Promise<Result> {
  const members = startRealCluster(BASE, MEMBERS)
  await Promise.all(
    members.map((member) => member.process.waitForOutput(' elected leader ', 'err')),
  )
  const result = await use(members)
  await Promise.all(members.map((member) => member.stop()))
  return result
}

/** Returns the total CPU time of the members so far. */
const totalCpuMs = (members: readonly RealMember[]): number =>
  members.reduce((sum, member) => sum + member.process.cpuSeconds * 1000, 0)

async function ready(): Promise<Cost> {
  const costs: Cost[] = []
  for (let turn = 0; turn < 5; turn += 1) {
    const start = performance.now()
    const cost = (members: readonly RealMember[]): Cost => {
      return { cpuMs: totalCpuMs(members), timeMs: performance.now() - start }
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
      const { client } = assertDefined(members[written % MEMBERS], 'there are members')
      await putKey(client, writeRequest(api, written), agent)
    }
  }
  const spent: number[] = []
  // The first batch is a warm-up.
  for (let batch = 0; batch < 4; batch += 1) {
    const before = totalCpuMs(members)
    const last = written + writes
    await Promise.all(Array.from({ length: CLIENTS }, () => putUpTo(last)))
    spent.push(totalCpuMs(members) - before)
  }
  agent.destroy()
  return { cpuMs: Math.min(...spent) / writes, timeMs: 0 }
}

function putKey(client: string, writeRequestInit: Write, agent: Agent): Promise<void> {
  return new Promise((resolve, reject) => {
    const { method, path, body } = writeRequestInit
    const headers = Object.fromEntries(writeRequestInit.headers)
    const put = request(`${client}${path}`, { method, agent, headers }, (response) => {
      const isWritten = response.statusCode === 200 || response.statusCode === 201
      response.resume().on('end', () => {
        if (isWritten) resolve()
        else reject(new Error(`${method} ${client}${path} returned status ${response.statusCode}.`))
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
    const lost = assertDefined(leader, 'a cluster has a leader')
    const others = members.filter((member) => member !== lost)
    // Gives the previously paused member time to rejoin.
    await new Promise((resolve) => setTimeout(resolve, 1000))
    const [start, before] = [performance.now(), totalCpuMs(members)]
    lost.process.kill('SIGSTOP')
    leader = await Promise.any(others.map(nextLeadership))
    times.push(performance.now() - start)
    cpuMs += totalCpuMs(members) - before
    lost.process.kill('SIGCONT')
  }
  return { cpuMs: cpuMs / losses, timeMs: medianOf(times) }
}

/** Resolves when the member next becomes leader. */
async function nextLeadership(member: RealMember): Promise<RealMember> {
  await member.process.waitForOutput(BECAME_LEADER, 'err', member.process.err.length)
  return member
}

/** A whole test of the ticket example: the members' start, and the CPU time of the clients too. */
async function tickets(): Promise<Cost> {
  const [start, before] = [performance.now(), cpuSeconds()]
  return withMembers(async (members) => {
    await Promise.all(members.map(({ client }) => issueTwoTickets(client)))
    return {
      cpuMs: totalCpuMs(members) + (cpuSeconds() - before) * 1000,
      timeMs: performance.now() - start,
    }
  })
}

const MEASURES: ReadonlyMap<string, () => Promise<Cost>> = new Map([
  ['ready', ready],
  ['tickets', tickets],
  ['write', () => withMembers((members) => write(members, 'v2'))],
  ['write-v3', () => withMembers((members) => write(members, 'v3'))],
  ['leader', () => withMembers(leaderLost)],
])

/** Measures a real cluster on loopback addresses. Returns undefined for an unknown label. */
export async function measureReal(label: string): Promise<Cost | undefined> {
  const measure = MEASURES.get(label)
  if (measure === undefined) return undefined
  useTemporaryFolder()
  startWatchdog()
  return measure()
}
