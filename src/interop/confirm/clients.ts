// Sends the requests of a plan with the real etcdctl and curl, and adds what a step does beyond a
// plain command line: variables, leases for a TTL, and snapshots that every machine can read.

import { hasFailed } from '../../analysis/requests/outcome.ts'
import { hostOf } from '../../base/address.ts'
import { parseGoDuration } from '../../base/go/duration.ts'
import { type Micros, seconds } from '../../base/time.ts'
import { replaceMemberVariable } from '../../etcd/client/v2-requests.ts'
import { readCommand } from '../../etcd/etcdctl/command-line.ts'
import { deriveLeaseId } from '../../etcd/etcdctl/id-variables.ts'
import { isAvailable } from '../../etcd/etcdctl/versions.ts'
import { getLifetime } from '../../world/actions/action-properties.ts'
import type { Plan, PlannedRequest } from './plan.ts'
import { type Command, ignoreFileError, type Sandbox, type SandboxProcess } from './sandbox.ts'

/** The outcome of a request, as the client reports it. */
export interface Response {
  /** The exit code of etcdctl, the HTTP status, or why there is neither. */
  readonly status: number | string
  readonly text: string
  /** Why the request could not be sent as in the simulator, if it could not. */
  readonly caveat?: string | undefined
}

/** Added to the timeout of a request that succeeded in the simulator, because a real host is noisy. */
const EXTRA_TIME_US = seconds(5)
const DEFAULT_TIMEOUT_US = seconds(5)

/** The failures that the exit codes of curl stand for. */
const CURL_FAILURES: Readonly<Record<string, string>> = {
  6: 'unknown-host',
  7: 'refused',
  28: 'timeout',
  35: 'scheme-mismatch',
  52: 'reset',
  56: 'reset',
}

/**
 * Matches the ID of a new member or lease in a command's output, including the lease ID at the end
 * of a lock's key.
 */
const GENERATED_ID = /(?<=^Member +|^lease )[0-9a-f]+(?= added| granted)|(?<=\/)[0-9a-f]{13,16}$/m

type ActionOf<K> = Extract<PlannedRequest['action'], { readonly kind: K }>

export interface ClientContext {
  readonly plan: Plan
  readonly sandbox: Sandbox
  readonly hasExactTimeouts: boolean
  /** Starts a program on the host of a request, as the process that receives its signals. */
  readonly start: (request: PlannedRequest, command: Command) => SandboxProcess
}

export class Clients {
  private readonly context: ClientContext
  /** The real ID of each lease and added member, by its simulated ID. */
  readonly ids = new Map<string, string>()
  /** The number of the sandbox directory that holds a copy of each saved snapshot. */
  private readonly storage: number

  constructor(context: ClientContext, storage: number) {
    this.context = context
    this.storage = storage
  }

  send(request: PlannedRequest): Promise<Response> {
    const { action } = request
    return action.kind === 'request'
      ? this.sendHttp(request, action)
      : this.sendCommand(request, action)
  }

  private timeoutOf({ outcome }: PlannedRequest, limitUs: Micros): Micros {
    // A stream ends at its timeout without having failed.
    const usesLimit = outcome.endedAt === null || outcome.endedAt - outcome.sentAt >= limitUs
    const isExact = this.context.hasExactTimeouts || hasFailed(outcome) || usesLimit
    return isExact ? limitUs : limitUs + EXTRA_TIME_US
  }

  /** Runs a client to its end, and records the real ID of a member or lease that it creates. */
  private async run(request: PlannedRequest, command: Command): Promise<Response> {
    const onOutput = () => {
      const simulated = GENERATED_ID.exec(request.outcome.text)?.[0]
      const real = simulated && GENERATED_ID.exec(process.output)?.[0]
      if (simulated && real && !this.ids.has(simulated)) this.ids.set(simulated, real)
    }
    const process = this.context.start(request, { ...command, onOutput })
    await process.ended
    return { status: process.exit ?? '', text: process.output }
  }

  private async sendHttp(request: PlannedRequest, action: ActionOf<'request'>): Promise<Response> {
    const { method, headers, body, redirects, timeoutUs, connectTimeoutUs } = action
    let url = action.url
    if (url !== replaceMemberVariable(url, () => '')) {
      const list = { ...action, method: 'GET', url: replaceMemberVariable(url, () => '') } as const
      const { text } = await this.sendHttp(request, { ...list, body: '' })
      const members = [...text.matchAll(/"id":"(\w+)","name":"[^"]*","peerURLs":\["([^"]*)/g)]
      url = replaceMemberVariable(url, (name) => {
        const found = members.find(([, , peerUrl = '']) =>
          this.hostsOf(name)?.includes(hostOf(peerUrl)),
        )
        return found?.[1] ?? name
      })
    }
    const options = [
      ['--request', method],
      ['--max-time', `${this.timeoutOf(request, timeoutUs) / seconds(1)}`],
      ['--write-out', '\n%{http_code}'],
      ['--proto', '=http,https'],
      connectTimeoutUs === undefined
        ? []
        : ['--connect-timeout', `${connectTimeoutUs / seconds(1)}`],
      redirects === 0 ? [] : ['--location', '--max-redirs', `${redirects}`],
      body === '' ? [] : ['--data-binary', '@-'],
      ...headers.map(([name, value]) => ['--header', `${name}: ${value}`]),
      ['--url', this.withRealIds(url)],
    ]
    const args = [
      '--silent',
      '--globoff',
      '--path-as-is',
      '--no-buffer',
      '--insecure',
      ...options.flat(),
    ]
    const { status, text } = await this.run(request, { program: 'curl', args, input: body })
    const httpStatus = Number(text.slice(-3))
    if (httpStatus > 0) return { status: httpStatus, text: text.slice(0, -4) }
    return { status: CURL_FAILURES[status] ?? status, text: '' }
  }

  private async sendCommand(
    request: PlannedRequest,
    action: ActionOf<'etcdctl'>,
  ): Promise<Response> {
    if (action.keyRequest !== undefined) return this.sendKeyRequest(request, action)
    const { expanded = action } = request
    const args = expanded.args.map((arg) => this.withRealIds(arg))
    const { name: command, flags, positionals } = readCommand({ ...action, args })
    const login = ['user', 'password'].flatMap((flag) =>
      flags.has(flag) ? `--${flag}=${flags.get(flag)}` : [],
    )
    // Resolve `$machine` to a member ID with `member list`.
    const lookup = request.voterUrl ? { ...action, endpoints: [request.voterUrl] } : action
    const reference = request.expanded?.memberReference
    if (reference !== undefined) {
      // Unlike the simulator's lookup, `member list` needs a quorum from 3.5 on. 3.6 can do without.
      const local = isAvailable('member list --consistency', request.version)
        ? ['--consistency=s']
        : []
      const list = await this.etcdctl(request, lookup, ['member', 'list', ...local, ...login])
      if (list.status !== 0)
        return { ...list, caveat: `\`member list\` failed, so $${reference.machine} has no ID` }
      const rows = list.text.split('\n').map((line) => line.split(', '))
      const found =
        rows.find(([, , , urls = '']) =>
          urls.split(',').some((url) => reference.hosts.includes(hostOf(url))),
        ) ?? rows.find(([, , name]) => name === reference.machine)
      if (found?.[0] !== undefined) args[args.lastIndexOf(positionals[0] ?? '')] = found[0]
    }
    const file = command?.startsWith('snapshot') ? positionals[0] : undefined
    const { sandbox } = this.context
    if (file !== undefined) await this.prepareSnapshot(request.host, file)
    const response = await this.etcdctl(request, action, args, this.withRealIds(expanded.input))
    if (file !== undefined && command === 'snapshot save' && response.status === 0)
      await sandbox.copy(request.host, file, this.storage, file)
    return response
  }

  /**
   * Creates the directory of a snapshot file, and copies the file to the host if any host has saved
   * it. In the simulator, every directory exists and all machines share their snapshots.
   */
  private async prepareSnapshot(host: number, file: string): Promise<void> {
    const { sandbox } = this.context
    if (/^\/.+\/./.test(file) && !file.endsWith('/member/snap/db'))
      await sandbox.writeFile(host, `${file}/../.keep`, '').catch(ignoreFileError)
    await sandbox.copy(this.storage, file, host, file).catch(ignoreFileError)
  }

  /** Sends a `put`, `get`, `delete` or `watch` step, and formats the result as the simulator does. */
  private async sendKeyRequest(
    request: PlannedRequest,
    action: ActionOf<'etcdctl'>,
  ): Promise<Response> {
    const { ttl, operation } = action.keyRequest ?? {}
    if (ttl !== undefined) {
      const grant = await this.etcdctl(request, action, ['lease', 'grant', `${ttl}`])
      if (grant.status !== 0) return grant
      this.ids.set(deriveLeaseId(action.id), GENERATED_ID.exec(grant.text)?.[0] ?? '')
    }
    const args = action.args.map((arg) => this.withRealIds(arg))
    if (operation === 'watch') return this.watchOnce(request, action)
    const response = await this.etcdctl(request, action, args, this.withRealIds(action.input))
    if (readCommand(action).name !== 'txn' || response.status !== 0) return response
    if (response.text.startsWith('FAILURE')) return { status: 1, text: 'Error: compare failed\n' }
    return { status: 0, text: response.text.replace('SUCCESS\n\n', '') }
  }

  /** A `watch` step ends with its first event, which is three lines, or at its timeout. */
  private async watchOnce(request: PlannedRequest, action: ActionOf<'etcdctl'>): Promise<Response> {
    const findEvent = () => /^(PUT|DELETE)\n.*\n.*\n/m.exec(watch.output)?.[0]
    const stop = () => void watch.signal('SIGKILL')
    const onOutput = () => findEvent() !== undefined && stop()
    const watch = this.context.start(request, {
      ...this.toCommand(request, action, action.args),
      onOutput,
    })
    const timer = setTimeout(
      stop,
      this.timeoutOf(request, action.limitUs ?? DEFAULT_TIMEOUT_US) / 1000,
    )
    await watch.ended
    clearTimeout(timer)
    const event = findEvent()
    if (event !== undefined) return { status: 0, text: event }
    if (watch.exit === 'SIGKILL') return { status: 1, text: 'Error: context deadline exceeded\n' }
    const reason = /^watch was canceled \((.*)\)$/m.exec(watch.output)?.[1]
    if (reason !== undefined) return { status: 1, text: `Error: ${reason}\n` }
    return { status: watch.exit ?? '', text: watch.output }
  }

  private etcdctl(
    request: PlannedRequest,
    action: ActionOf<'etcdctl'>,
    args: readonly string[],
    input = '',
  ): Promise<Response> {
    return this.run(request, { ...this.toCommand(request, action, args), input })
  }

  private toCommand(
    request: PlannedRequest,
    action: ActionOf<'etcdctl'>,
    args: readonly string[],
  ): Command {
    const { tool = 'etcdctl', endpoints, limitUs } = action
    const program = `${request.version}/${tool}`
    if (tool === 'etcdutl') return { program, args }
    const { flags } = readCommand({ args })
    const givenUs = parseGoDuration(flags.get('command-timeout') ?? '')
    const timeoutUs = this.timeoutOf(request, limitUs ?? givenUs ?? DEFAULT_TIMEOUT_US)
    const defaults = [
      ...(flags.has('endpoints')
        ? []
        : [`--endpoints=${endpoints.join().replaceAll('http://', '')}`]),
      `--dial-timeout=${timeoutUs}us`,
      ...(getLifetime(action) === 'finite' ? [`--command-timeout=${timeoutUs}us`] : []),
    ]
    return { program, args: [...defaults, ...args] }
  }

  /** Returns the addresses and DNS names of a machine, or undefined if there is no such machine. */
  private hostsOf(machine: string): readonly string[] | undefined {
    const { hosts, names } = this.context.plan
    const host = hosts.findIndex(({ name }) => name === machine)
    if (host < 0) return undefined
    return [...names].filter(([, owner]) => owner === host).map(([name]) => name)
  }

  private withRealIds(text: string): string {
    return text.replace(/\b[0-9a-f]{13,16}\b/g, (id) => this.ids.get(id) ?? id)
  }
}
