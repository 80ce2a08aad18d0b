// Runs real programs on private hosts, without privileges.
//
// A sandbox has its own user, mount, PID and network namespaces. Its temporary directory is a file
// system in memory, mounted only there. Each host has a network namespace, and a root directory
// that holds nothing of the real host but read-only mounts of the programs and their libraries. A
// program therefore cannot reach the real host's other files, whatever paths a scenario names.
// Programs run without capabilities.
//
// The first process of the PID namespace reads a pipe from this process. When the pipe closes, even
// after SIGKILL, the kernel ends the other processes and frees the namespaces and the files.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, openSync } from 'node:fs'
import { cp, mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises'
import { isIPv4 } from 'node:net'
import { delimiter, dirname, join, posix, relative } from 'node:path'
import type { Duplex, Readable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { assertDefined } from '../../base/assert.ts'
import { throwIssue } from '../../base/errors.ts'

/**
 * The mount point of the temporary directory. /sys exists on every Linux system and contains no
 * programs, so the mount hides nothing that the sandbox needs.
 */
const TEMP_DIR = '/sys'

/** The system's programs that a sandbox needs, each with its Debian package. */
const TOOLS = {
  unshare: 'util-linux',
  nsenter: 'util-linux',
  setpriv: 'util-linux',
  mount: 'mount',
  ldd: 'libc-bin',
  ip: 'iproute2',
  nft: 'nftables',
  curl: 'curl',
}

const PATH = [process.env.PATH, '/usr/sbin', '/sbin'].join(delimiter)

/** The router between the hosts. Its end of the link to host 3 is the interface `host3`. */
const ROUTER = '169.254.0.1'

/** Limits the memory that the output of a process takes, in characters. The end is kept. */
const MAX_OUTPUT_LENGTH = 8_000_000

/**
 * The environment variables that a scenario may set. Others, such as LD_PRELOAD, would affect
 * `nsenter` and `unshare`, which run outside the host's root directory.
 */
const PASSED_VARIABLES = /^(ETCD_\w+|(https?|no)_proxy)$/i

export const findTool = (name: string): string | undefined =>
  PATH.split(delimiter)
    .map((directory) => join(directory, name))
    .find((path) => posix.isAbsolute(path) && existsSync(path))

/** @throws {SimError} CONFIRM_NO_SANDBOX if this host cannot run a sandbox. */
export function requireSandbox(): void {
  if (process.platform !== 'linux') failSetup('This is not Linux.', 'Use a virtual machine.')
  const missing = Object.entries(TOOLS).filter(([name]) => findTool(name) === undefined)
  if (missing.length === 0) return
  const packages = new Set(missing.map(([, name]) => name))
  failSetup(
    `These programs are missing: ${missing.map(([name]) => name).join(', ')}.`,
    `On Debian or Ubuntu: apt-get install ${[...packages].join(' ')}`,
  )
}

function failSetup(problem: string, hint: string): never {
  return throwIssue({
    code: 'CONFIRM_NO_SANDBOX',
    message: `Cannot set up the namespaces for real etcd. ${problem}`,
    hint,
  })
}

/**
 * Reports a shell's process ID on descriptor 3. It is read from the real host's /proc, because signals
 * are sent from outside the PID namespace.
 */
const REPORT_PID = 'read -r pid _ </proc/self/stat; echo $pid >&3'

/** A process that was started in a sandbox, or that traces one. */
export class SandboxProcess {
  /** Standard output and standard error so far. */
  output = ''
  /** The exit code or the name of the fatal signal. Undefined while the process runs. */
  exit: number | string | undefined
  readonly ended: Promise<void>
  private readonly wrapper: ChildProcess
  private readonly pid: Promise<number>
  private tracer: SandboxProcess | undefined

  /**
   * @param wrapper The `nsenter` process that is the parent of the program, and stops and exits
   *   with it. The program's process ID is read from the wrapper's file descriptor 3.
   */
  constructor(wrapper: ChildProcess, input: string, onOutput: (text: string) => void) {
    this.wrapper = wrapper
    // A process may exit without reading its input.
    wrapper.stdin?.on('error', () => {}).end(input)
    for (const stream of [wrapper.stdout, wrapper.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.output = (this.output + text).slice(-MAX_OUTPUT_LENGTH)
        onOutput(text)
      })
    }
    this.pid = new Promise((resolve) => {
      wrapper.stdio[3]
        ?.once('data', (line) => resolve(Number(line)))
        .once('close', () => resolve(0))
    })
    this.ended = once(wrapper, 'close').then(([code, signal]) => {
      this.exit = code ?? signal
    })
  }

  /** Does nothing if the process has exited. */
  async signal(signal: NodeJS.Signals): Promise<void> {
    const pid = await this.pid
    if (this.exit !== undefined || pid === 0) return
    try {
      process.kill(pid, signal)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
    }
    // The wrapper stops itself when its child stops.
    if (signal === 'SIGCONT' || signal === 'SIGKILL') this.wrapper.kill('SIGCONT')
    // A thread that strace delays would otherwise keep the process from ending.
    if (signal === 'SIGKILL') await this.tracer?.signal('SIGKILL')
  }

  /** Lets a program with `isHeld` begin. */
  release(): void {
    ;(this.wrapper.stdio[3] as Duplex).on('error', () => {}).write('\n')
  }

  /**
   * Attaches strace to all threads, and returns it. Undefined if the process has exited.
   *
   * @throws {SimError} CONFIRM_NO_SANDBOX.
   */
  async trace(args: readonly string[]): Promise<SandboxProcess | undefined> {
    const pid = await this.pid
    if (this.exit !== undefined || pid === 0) return undefined
    const script = `${REPORT_PID}; exec strace "$@" 2>&1 3>&-`
    const options = ['-f', '-p', `${pid}`, '-e', 'signal=none', ...args]
    const child = spawn('setpriv', ['--pdeathsig=KILL', 'sh', '-c', script, 'sh', ...options], {
      env: { PATH },
      cwd: '/',
      stdio: ['pipe', 'pipe', 'ignore', 'pipe'],
    })
    const tracer = new SandboxProcess(child, '', () => {})
    this.tracer = tracer
    const isAttached = () => tracer.output.includes(`Process ${pid} attached`)
    while (!isAttached() && tracer.exit === undefined) await sleep(1)
    if (isAttached()) return tracer
    // strace also fails if the process is just exiting.
    await Promise.race([this.ended, sleep(1000)])
    if (this.exit !== undefined) return undefined
    return failSetup(tracer.output.trim(), 'slow-disk needs the right to use ptrace.')
  }
}

export interface Command {
  /** A key of `SandboxOptions.programs`, or `curl`. */
  readonly program: string
  readonly args: readonly string[]
  /** Only `PASSED_VARIABLES` reach the program. */
  readonly env?: ReadonlyMap<string, string>
  readonly input?: string
  /** If true, the process exists at once, but the program begins only at `release`. */
  readonly isHeld?: boolean
  readonly onOutput?: (text: string) => void
  /**
   * Receives standard output alone. That takes a second pipe, so the two streams may be out of order
   * in `output` if the program writes to both at once.
   */
  readonly onStandardOutput?: ((text: string) => void) | undefined
}

export interface SandboxOptions {
  /** The IPv4 addresses of each host. Hosts are identified by their index. */
  readonly hosts: readonly (readonly string[])[]
  /** The path of each program on the real host, by its path below /bin in the sandbox. */
  readonly programs: ReadonlyMap<string, string>
}

export class Sandbox {
  private readonly init: ChildProcess
  private readonly ended: Promise<unknown>
  private readonly processes: SandboxProcess[] = []
  /** The path on the real host of each mounted file, by its path in a root directory. */
  private readonly mounts: ReadonlyMap<string, string>
  /** A descriptor of the temporary directory, through which this process reaches its files. */
  private tempDirFd = -1
  /** For each host, the directory that holds its root: its current name, and a descriptor of it. */
  private readonly directories: { name: string; readonly fd: number }[] = []

  private constructor(mounts: ReadonlyMap<string, string>) {
    this.mounts = mounts
    // On ramfs, etcd's preallocated log files take no memory. With noexec, a file that a scenario
    // has written cannot be loaded as a library.
    const script = `mount -n -t ramfs -o noexec,nosuid,nodev ramfs ${TEMP_DIR} && echo && exec cat`
    const namespaces = ['--map-root-user', '--net', '--mount', '--pid', '--fork']
    this.init = spawn('unshare', [...namespaces, 'sh', '-c', script], { env: { PATH }, cwd: '/' })
    this.ended = once(this.init, 'close')
  }

  /** @throws {SimError} CONFIRM_NO_SANDBOX. */
  static async create({ hosts, programs }: SandboxOptions): Promise<Sandbox> {
    const sandbox = new Sandbox(listMounts(new Map(programs).set('curl', findTool('curl') ?? '')))
    try {
      await sandbox.open()
      await sandbox.createRoots(hosts.length)
      await sandbox.createNetwork(hosts)
      return sandbox
    } catch (error) {
      await sandbox.close()
      throw error
    }
  }

  /** Ends all processes and discards all files. */
  async close(): Promise<void> {
    await Promise.all(this.processes.map((running) => running.signal('SIGKILL')))
    this.init.stdin?.destroy()
    await Promise.all([this.ended, ...this.processes.map(({ ended }) => ended)])
    for (const { fd } of this.directories) closeSync(fd)
    if (this.tempDirFd >= 0) closeSync(this.tempDirFd)
  }

  start(
    host: number,
    { program, args, env, input = '', isHeld, onOutput, onStandardOutput }: Command,
  ): SandboxProcess {
    const variables = [...(env ?? [])].filter(([name]) => PASSED_VARIABLES.test(name))
    const hold = isHeld ? 'read -r _ <&3 || exit;' : ''
    // In a nested user namespace that maps no user, a program starts without capabilities. It must
    // not inherit descriptor 4, which leads out of its root.
    const enter = 'cd -P /proc/self/fd/4 && exec unshare --user --root=root --wd=/ -- "$@"'
    const isMerged = onStandardOutput === undefined
    const script = `${REPORT_PID}; ${hold} ${enter} ${isMerged ? '2>&1' : ''} 3>&- 4<&-`
    const network = `--net=/proc/${this.init.pid}/root${TEMP_DIR}/${host}.net`
    const pids = `--pid=/proc/${this.init.pid}/ns/pid_for_children`
    const command = ['sh', '-c', script, 'sh', `/bin/${program}`, ...args]
    const wrapper = spawn(
      'setpriv',
      [
        '--pdeathsig=KILL',
        '--no-new-privs',
        'nsenter',
        ...this.nsenterArgs,
        network,
        pids,
        '--',
        ...command,
      ],
      {
        env: { ...Object.fromEntries(variables), PATH, GODEBUG: 'netdns=go' },
        stdio: ['pipe', 'pipe', isMerged ? 'ignore' : 'pipe', 'pipe', this.directoryOf(host).fd],
      },
    )
    const started = new SandboxProcess(wrapper, input, onOutput ?? (() => {}))
    if (!isMerged) wrapper.stdout?.on('data', onStandardOutput)
    this.processes.push(started)
    return started
  }

  /** Returns the path of a host's root directory, as /proc shows it to a process outside the sandbox. */
  rootOf(host: number): string {
    return `${TEMP_DIR}/${this.directoryOf(host).name}/root`
  }

  /** Changes `rootOf(host)`, which neither the host's programs nor the other methods notice. */
  async renameHost(host: number, name: string): Promise<void> {
    const directory = this.directoryOf(host)
    await rename(`${this.tempDir}/${directory.name}`, `${this.tempDir}/${name}`)
    directory.name = name
  }

  /** Atomically replaces the nftables rules that apply to the packets between hosts. */
  filter(rules: readonly string[]): Promise<void> {
    const chain = ['type filter hook forward priority 0', ...rules].join('\n')
    return this.run(
      'cat | nft -f -',
      `flush ruleset\ntable inet faults {\nchain forward {\n${chain}\n}\n}\n`,
    )
  }

  /**
   * Makes a host's kernel forget its TCP connections, as a power loss does. It would otherwise go on
   * retransmitting their FINs, which would reach the peers after a boot. Has no effect on a kernel
   * without CONFIG_INET_DIAG_DESTROY.
   */
  destroySockets(host: number): Promise<void> {
    return this.run(`nsenter --net=${TEMP_DIR}/${host}.net ss --kill --tcp`, '')
  }

  async writeFile(host: number, path: string, content: string): Promise<void> {
    await mkdir(dirname(this.locate(host, path)), { recursive: true })
    await writeFile(this.locate(host, path), content)
  }

  /** Copies a file or directory in place of whatever is at the target. */
  async copy(fromHost: number, from: string, toHost: number, to: string): Promise<void> {
    const [source, target] = [this.locate(fromHost, from), this.locate(toHost, to)]
    if (source === target || !existsSync(source)) return
    await this.remove(toHost, to)
    const isOwnFile = (path: string) =>
      !this.mounts.has(posix.resolve('/', from, relative(source, path)))
    await cp(source, target, { recursive: true, filter: isOwnFile })
  }

  /** Renames a directory in place of whatever is at the target. */
  async move(host: number, from: string, to: string): Promise<void> {
    const [source, target] = [this.locate(host, from), this.locate(host, to)]
    if (source === target || !existsSync(source)) return
    await this.remove(host, to)
    await mkdir(dirname(target), { recursive: true })
    await rename(source, target)
  }

  /** Removes a file or directory, except for the programs and libraries in it. */
  async remove(host: number, path: string): Promise<void> {
    const absolute = posix.resolve('/', path)
    if (this.mounts.has(absolute) || !existsSync(this.locate(host, path))) return
    const prefix = posix.join(absolute, '/')
    if (![...this.mounts.keys()].some((mounted) => mounted.startsWith(prefix))) {
      return rm(this.locate(host, path), { recursive: true, force: true, maxRetries: 3 })
    }
    for (const name of await readdir(this.locate(host, path)))
      await this.remove(host, prefix + name)
  }

  /** Removes what is below a directory and has a relative path that matches. */
  async removeMatching(host: number, directory: string, pattern: RegExp): Promise<void> {
    if (!existsSync(this.locate(host, directory))) return
    for (const path of await readdir(this.locate(host, directory), { recursive: true }))
      if (pattern.test(path)) await this.remove(host, posix.join(directory, path))
  }

  /**
   * Returns the path by which this process reaches a file of a host. No program in the sandbox
   * creates symbolic links, so the path stays below the host's root.
   */
  private locate(host: number, path: string): string {
    const fd = this.directories[host]?.fd
    const directory = fd === undefined ? `${this.tempDir}/${host}` : `/proc/self/fd/${fd}`
    return `${directory}/root${posix.resolve('/', path)}`
  }

  private get tempDir(): string {
    return `/proc/self/fd/${this.tempDirFd}`
  }

  private directoryOf(host: number) {
    return assertDefined(this.directories[host], 'a host of the sandbox')
  }

  private get nsenterArgs(): readonly string[] {
    return [`--target=${this.init.pid}`, '--user', '--mount', '--preserve-credentials']
  }

  private async open(): Promise<void> {
    const errors = (this.init.stderr as Readable).toArray()
    const isReady = await Promise.race([
      once(this.init.stdout as Readable, 'data').then(() => true),
      this.ended.then(() => false),
    ])
    if (!isReady) failSetup((await errors).join('').trim(), RESTRICTED_HINT)
    this.tempDirFd = openSync(`/proc/${this.init.pid}/root${TEMP_DIR}`, 'r')
  }

  private async createRoots(count: number): Promise<void> {
    const table: string[] = []
    const escapeField = (path: string) =>
      path.replace(/[\s\\]/g, (char) => `\\${char.charCodeAt(0).toString(8).padStart(3, '0')}`)
    for (let host = 0; host < count; host += 1) {
      await Promise.all([...this.mounts.keys()].map((path) => this.writeFile(host, path, '')))
      this.directories.push({ name: `${host}`, fd: openSync(`${this.tempDir}/${host}`, 'r') })
      for (const [path, source] of this.mounts) {
        const fields = [source, this.rootOf(host) + path].map(escapeField)
        table.push(`${fields.join(' ')} none bind,ro,nosuid,nodev\n`)
      }
    }
    await this.run(`cat >${TEMP_DIR}/fstab; mount -n -a -T ${TEMP_DIR}/fstab`, table.join(''))
  }

  /** Connects each host to the router. Packets to other addresses go to a link without hosts. */
  private createNetwork(hosts: SandboxOptions['hosts']): Promise<void> {
    const batch = (lines: readonly string[]) => `ip -batch - <<END\n${lines.join('\n')}\nEND`
    const connect = (addresses: readonly string[], host: number) => [
      `: >${host}.net; unshare --net mount -n -c --bind /proc/self/ns/net ${TEMP_DIR}/${host}.net`,
      batch([
        `link add name host${host} up type veth peer name eth0 netns ${TEMP_DIR}/${host}.net`,
        ...addresses.map((address) => `route replace ${requireIpv4(address)} dev host${host}`),
      ]),
      `nsenter --net=${host}.net sh -c 'echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start'`,
      `nsenter --net=${host}.net ${batch([
        'link set lo up',
        'link set eth0 up',
        ...addresses.map((address) => `address replace ${address}/32 dev eth0`),
        `route add default via ${ROUTER} dev eth0 onlink`,
      ])}`,
    ]
    const router = batch([
      'link set lo up',
      `address add ${ROUTER}/32 dev lo`,
      'link add name void up type veth peer name void-end',
      'link set void-end up',
      'route add default dev void',
    ])
    const forward = 'echo 1 >/proc/sys/net/ipv4/ip_forward'
    return this.run(
      'sh -e',
      [`cd ${TEMP_DIR}`, forward, router, ...hosts.flatMap(connect), ''].join('\n'),
    )
  }

  /** Runs a script on the router. It sees the real host's files, so it must contain no scenario text. */
  private async run(script: string, input: string): Promise<void> {
    const child = spawn('nsenter', [...this.nsenterArgs, '--net', 'sh', '-ec', script], {
      env: { PATH },
      stdio: ['pipe', 'ignore', 'pipe'],
    })
    child.stdin.on('error', () => {}).end(input)
    const [errors, [code]] = await Promise.all([child.stderr.toArray(), once(child, 'close')])
    if (code !== 0) failSetup(errors.join('').trim(), RESTRICTED_HINT)
  }
}

/**
 * Ignores a file system error, and rethrows any other. A scenario may name an unusable path, and
 * etcd's reaction to the missing file is then compared like any other outcome.
 */
export function ignoreFileError(error: unknown): void {
  if (!(error instanceof Error && 'code' in error)) throw error
}

const RESTRICTED_HINT =
  'If this system restricts user namespaces, use sudo. A container needs --privileged.'

function requireIpv4(address: string): string {
  if (isIPv4(address)) return address
  return failSetup(`"${address}" is not an IPv4 address.`, 'Correct the address of the machine.')
}

const librariesByProgram = new Map<string, readonly string[]>()

function listMounts(programs: SandboxOptions['programs']): ReadonlyMap<string, string> {
  const mounts = new Map<string, string>()
  for (const [name, path] of programs) {
    const libraries = librariesByProgram.get(path) ?? listLibraries(path)
    librariesByProgram.set(path, libraries)
    mounts.set(`/bin/${name}`, path)
    for (const library of libraries) mounts.set(posix.normalize(library), library)
  }
  return mounts
}

/** Returns an empty list for a statically linked program, such as upstream's builds of etcd. */
function listLibraries(program: string): readonly string[] {
  const { stdout } = spawnSync('ldd', [program], { encoding: 'utf8', env: { PATH } })
  return stdout.match(/\/\S+(?= \(0x)/g) ?? []
}
