import { Child, type ProcessResult, run } from './child.ts'

/**
 * An etcdctl command line, or a background command (`watch`, `exec-watch`) that runs until the
 * commands in `meanwhile` have finished and its output contains `until`.
 */
export type SessionCommand =
  | string
  | { readonly open: string; readonly meanwhile: readonly string[]; readonly until: string }

/** A real or simulated cluster to run `etcdctl` against. */
export interface TargetCluster {
  /** The client URL of each member. */
  readonly clients: readonly string[]
}

/** Runs the commands in order and returns the normalized output of each. */
export async function runSession(
  { clients }: TargetCluster,
  lines: readonly SessionCommand[],
): Promise<readonly string[]> {
  const [first = ''] = clients
  const placeholders = { base: await indexAt(first), ids: new Map<string, string>() }
  const outputs: string[] = []
  const runCommand = async (line: string): Promise<void> => {
    const ended = await run(etcdctl(fill(line, placeholders)), { env: environment(first) })
    if (line.startsWith('member add')) recordAddedMember(ended.out, placeholders.ids)
    outputs.push(formatResult(line, ended, placeholders))
  }
  for (const line of lines) {
    if (typeof line === 'string') await runCommand(line)
    else {
      // The server removes the previous command's watcher some time after that command has exited.
      await waitForWatchers(clients, 0, line.open)
      const open = new Child(etcdctl(fill(line.open, placeholders)), { env: environment(first) })
      await waitForWatchers(clients, 1, line.open)
      for (const command of line.meanwhile) await runCommand(command)
      await open.waitForOutput(line.until)
      const needsInterrupt = /--forever|^exec-watch/.test(line.open)
      const ended = await (needsInterrupt ? open.stop('SIGINT') : open.ended)
      outputs.push(formatResult(line.open, ended, placeholders))
    }
  }
  return outputs
}

const environment = (endpoint: string): NodeJS.ProcessEnv => ({
  ETCDCTL_API: '2',
  ETCDCTL_ENDPOINTS: endpoint,
})

/** Splits a command line at spaces. Single-quoted text is one argument. */
function etcdctl(line: string): [string, ...string[]] {
  const args = line.match(/'[^']*'|\S+/g) ?? []
  return ['etcdctl', ...args.map((arg) => arg.replace(/^'|'$/g, ''))]
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

async function indexAt(client: string): Promise<number> {
  const { headers } = await fetch(`${client}/v2/keys/?quorum=true`)
  return Number(headers.get('x-etcd-index'))
}

async function countWatchers(clients: readonly string[]): Promise<number> {
  let sum = 0
  for (const client of clients) {
    const statistics: unknown = await (await fetch(`${client}/v2/stats/store`)).json()
    sum += Number(/"watchers":(\d+)/.exec(JSON.stringify(statistics))?.[1])
  }
  return sum
}

const WATCHER_TIMEOUT_MS = 30_000

/** @throws {Error} If the members do not reach `count` watchers in total in time. */
async function waitForWatchers(
  clients: readonly string[],
  count: number,
  command: string,
): Promise<void> {
  const deadline = Date.now() + WATCHER_TIMEOUT_MS
  for (;;) {
    const actual = await countWatchers(clients)
    if (actual === count) return
    if (Date.now() > deadline)
      throw new Error(`Expected ${count} watchers for "${command}", but there are ${actual}.`)
    await pause(20)
  }
}

/** The values that differ between clusters. */
interface Placeholders {
  /** The store index before the first command. */
  readonly base: number
  /** The IDs of added members, by name. They depend on the time of the addition. */
  readonly ids: Map<string, string>
}

/**
 * Expands placeholders: `{m4}` is the ID of the added member m4, and `{i+2}` the index of the
 * second change.
 */
function fill(line: string, { base, ids }: Placeholders): string {
  return line
    .replace(/\{i\+(\d+)\}/g, (_, offset) => String(base + Number(offset)))
    .replace(/\{(\w+)\}/g, (whole, name) => ids.get(name) ?? whole)
}

function recordAddedMember(out: string, ids: Map<string, string>): void {
  const [, name = '', id = ''] = /member named (\S+) with ID (\w+)/.exec(out) ?? []
  if (id !== '') ids.set(name, id)
}

function formatResult(
  line: string,
  { code, out, err }: ProcessResult,
  placeholders: Placeholders,
): string {
  const isUnsorted = /^(ls (?!--sort)|member list|cluster-health)/.test(line)
  const text = isUnsorted
    ? sortLines(normalizeText(out, placeholders))
    : normalizeText(out, placeholders)
  return `$ etcdctl ${line}\n${text}${normalizeText(err, placeholders)}exit code ${code}`
}

function normalizeText(text: string, { base, ids }: Placeholders): string {
  const counted = (index: string): string => (index === '0' ? index : `i+${Number(index) - base}`)
  let normal = text
    .replace(/\[(\d+) != (\d+)\]/g, (_, a, b) => `[${counted(a)} != ${counted(b)}]`)
    .replace(/(Index"?[:=] ?|\[)(\d+)\b/gi, (_, before, index) => `${before}${counted(index)}`)
    .replace(/"expiration":"[^"]*"/g, '"expiration":"…"')
    .replace(/isLeader=\w+/g, 'isLeader=…')
    // An added member's ID depends on the time, so its position in the list varies.
    .replace(/(?<=ETCD_INITIAL_CLUSTER=")[^"]*/g, (list) => list.split(',').sort().join())
  for (const [name, id] of ids) normal = normal.replaceAll(id, `{${name}}`)
  return normal
}

/** Sorts the lines of a text. A final line without a newline stays last. */
export const sortLines = (text: string): string =>
  text.replace(/(.*\n)+/, (lines) => (lines.match(/.*\n/g) ?? []).sort().join(''))
