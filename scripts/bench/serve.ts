// Compares the CPU time and memory of `etcdsim serve` with those of three real members, under the
// same load from etcd's Go client to the leader.

import { readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import { Child, run as runProgram } from '../../test/real/child.ts'
import { buildGoProgram, GO_INPUT } from '../../test/real/go.ts'
import { realCluster } from '../../test/real/real-member.ts'
import { bundlePackage } from '../build/bundle.ts'
import type { Benchmark } from './benchmark.ts'
import { medianOf } from './measure.ts'
import { installedEtcd } from './users/real-etcd.ts'

/** `budget` is the highest acceptable multiple of real etcd's cost. */
const WORKLOADS = [
  { name: 'put', text: 'put of 256 B, 64 in flight', count: 10_000, budget: 1.5 },
  { name: 'get', text: 'get, 64 in flight', count: 10_000, budget: 1.5 },
  { name: 'watch', text: 'watch event, 100 watchers', count: 50_000, budget: 2.5 },
  { name: 'range', text: 'range of 1,000 keys', count: 150, budget: 2.5 },
  { name: 'put-large', text: 'put of 100 kB', count: 150, budget: Number.POSITIVE_INFINITY },
] as const

const BATCHES = 3
const MEMORY_PUTS = 160_000

interface Cluster {
  readonly leader: string
  readonly processes: readonly Child[]
}

async function findLeader(endpoints: readonly string[]): Promise<string> {
  for (const url of endpoints) {
    const response = await fetch(`${url}/v3/maintenance/status`, { method: 'POST' })
    const { header, leader } = JSON.parse(await response.text())
    if (header.member_id === leader) return url
  }
  throw new Error('The cluster has no leader.')
}

async function startSimulated(): Promise<Cluster> {
  const folder = join(PACKAGE_FOLDER, '.bench')
  await bundlePackage(folder)
  const args = ['serve', '--port', '0', '--json']
  const child = new Child([process.execPath, join(folder, 'etcdsim.js'), ...args])
  await child.waitForOutput('\n')
  return { leader: await findLeader(JSON.parse(child.out).endpoints), processes: [child] }
}

/** A node:http2 server that does nothing but answer each call with one empty key. */
const BARE_SERVER = `
  const response = Buffer.from('00000000021200', 'hex')
  const head = { ':status': 200, 'content-type': 'application/grpc' }
  const server = require('node:http2').createServer()
  server.on('stream', (stream) => stream.once('data', () => {
    stream.respond(head, { waitForTrailers: true, sendDate: false })
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).end(response)
  }))
  server.listen(0, '127.0.0.1', () => console.log('http://127.0.0.1:' + server.address().port))`

async function startBare(): Promise<Cluster> {
  const child = new Child([process.execPath, '--input-type=commonjs', '--eval', BARE_SERVER])
  await child.waitForOutput('\n')
  return { leader: child.out.trim(), processes: [child] }
}

async function startReal(): Promise<Cluster> {
  const members = await realCluster(`127.78.${process.pid % 250}`, 3)
  const leader = await findLeader(members.map(({ client }) => client))
  return { leader, processes: members.map((member) => member.process) }
}

const sum = ({ processes }: Cluster, measure: (child: Child) => number): number =>
  processes.reduce((total, child) => total + measure(child), 0)

function peakMb({ pid }: Child): number {
  return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024
}

/** Runs a workload and returns the cluster's CPU time per operation, in milliseconds. */
async function load(
  program: string,
  cluster: Cluster,
  name: string,
  count: number,
): Promise<number> {
  const before = sum(cluster, (child) => child.cpuSeconds)
  const { code, err } = await runProgram([program, cluster.leader, name, String(count)])
  if (code !== 0) throw new Error(`The workload ${name} failed:\n${err}`)
  return (1000 * (sum(cluster, (child) => child.cpuSeconds) - before)) / count
}

function printRow(text: string, [own = 0, real = 0]: readonly number[], unit: string): number {
  const cells = [own, real].map((value) => `${value.toPrecision(3)} ${unit}`)
  console.log(`| ${text} | ${cells.join(' | ')} | ${(own / real).toFixed(1)} |`)
  return own / real
}

/** Returns each cluster's median CPU time per operation, in milliseconds. */
async function measureCosts(
  program: string,
  clusters: readonly Cluster[],
  name: string,
  count: number,
): Promise<readonly number[]> {
  const costs = clusters.map((): number[] => [])
  // The clusters take turns, so that a change in the machine's speed affects all of them.
  for (let batch = 0; batch < BATCHES; batch += 1) {
    for (const [index, cluster] of clusters.entries())
      costs[index]?.push(await load(program, cluster, name, count))
  }
  return costs.map(medianOf)
}

async function compare(program: string, clusters: readonly Cluster[]): Promise<boolean> {
  // The memory test comes first, on fresh processes. It also warms them up.
  for (const cluster of clusters) await load(program, cluster, 'put-compact', MEMORY_PUTS)
  const peaks = clusters.map((cluster) => sum(cluster, peakMb))
  let isMet = printRow('peak memory, 160,000 puts with compaction', peaks, 'MB') < 1
  for (const { name, text, count, budget } of WORKLOADS) {
    const costs = await measureCosts(program, clusters, name, count)
    isMet = printRow(text, costs, 'ms') <= budget && isMet
  }
  return isMet
}

async function run(): Promise<boolean> {
  const version = installedEtcd()
  if (version === undefined || !GO_INPUT.isPresent) {
    console.log(`serve: skipped, because it needs etcd and Go. ${GO_INPUT.hint}`)
    return true
  }
  const program = await buildGoProgram(join(PACKAGE_FOLDER, 'test/real/go-load/main.go'))
  const [simulated, real, bare] = [await startSimulated(), await startReal(), await startBare()]
  console.log(`| | \`serve\` | etcd ${version} | ratio |\n| --- | ---: | ---: | ---: |`)
  try {
    const isMet = await compare(program, [simulated, real])
    const floor = await measureCosts(program, [bare, real], 'get', 10_000)
    printRow('get from a bare `node:http2` server, in place of `serve`', floor, 'ms')
    return isMet
  } finally {
    const children = [simulated, real, bare].flatMap(({ processes }) => processes)
    await Promise.all(children.map((child) => child.stop('SIGKILL')))
    rmSync(dirname(program), { recursive: true })
  }
}

export const serveBenchmark: Benchmark = { name: 'serve', measure: () => undefined, run }
