import { formatUrlFailure, parseUrl } from '../../../base/go/url.ts'
import { type Micros, seconds } from '../../../base/time.ts'
import type { ProgramInput, StartOptions } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { advanceSized, isSizedInput, startSized } from '../../discovery/v2-client.ts'
import type { SizedOutcome } from '../../discovery/v2-outcome.ts'
import { tell } from '../../shared/emit.ts'
import type { Etcd34Rules } from '../bug-hooks.ts'
import { say } from '../logger.ts'
import { type Config, readConfig } from '../options/config.ts'
import { configured } from '../options/config-event.ts'
import { useProxy } from '../options/discovery-proxy.ts'
import { sayOutput } from '../options/output-line.ts'
import { countNames, parseUrlsMap } from '../options/urls-map.ts'
import { greet, startProxy } from '../proxy/proxy.ts'
import { isLogDamaged, lookAtDirectory } from '../raft/storage.ts'
import { advanceFetch, beginFetch, type MembersFound } from '../transport/members-fetch.ts'
import {
  branchOf,
  foundersOf,
  foundingTrouble,
  hasDuplicateUrl,
  joiningTrouble,
  judgeCluster,
  planOf,
  remoteUrls,
  type UrlsMap,
  urlsText,
} from './bootstrap-mode.ts'
import { clusterTrouble, peerTlsTrouble, retentionTrouble } from './config-errors.ts'
import { afterInput, START_TIMER, startStep } from './create-wal.ts'
import { LOCK_TIMER, openDatabase, touchDirectory, warnOfStrangers } from './data-dir.ts'
import { failDiscovery, failJoin, tellRefusal } from './discovery-failure.ts'
import { bindPorts } from './listeners.ts'
import type { Boot, Booted, BootStep, MemberBranch, RaftPlan } from './state.ts'

/** Limits of asking other members. Source: etcd v3.4.23, etcdserver/config.go, bootstrapTimeout. */
const FOUNDER_LIMIT_US = seconds(1)
const MEMBERS_LIMIT_US = seconds(10)

/**
 * Begins a process: configuration, data directory, ports, and then as far as it goes without an answer
 * of others.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, startEtcdOrProxyV2; embed/etcd.go, StartEtcd.
 */
export function startEtcd(rules: Etcd34Rules, system: System, options: StartOptions): Booted {
  return readAndBoot(rules, system, options) ?? { kind: 'ended' }
}

/** Undefined when the process has ended, here and below. */
function readAndBoot(
  rules: Etcd34Rules,
  system: System,
  options: StartOptions,
): Booted | undefined {
  const reading = readConfig({ ...options, files: (path) => options.files?.get(path) })
  sayOutput(reading.lines, system)
  if (reading.kind === 'exits') {
    system.exit(reading.code)
    return undefined
  }
  const { config } = reading
  if (options.files?.has(config.dataDir) === true) {
    return fail(system, `error listing data dir: ${config.dataDir}`)
  }
  const files = options.files ?? new Map()
  const paths = [...files.keys(), ...system.disk.files()]
  warnOfStrangers(config, paths, system)
  const found = lookAtDirectory(config, paths, system)
  const branch = branchOf(config, found)
  if (branch.kind === 'confused') {
    return fail(system, 'invalid datadir. Both member and proxy directories exist.')
  }
  tell(system, configured(config, { branch: branch.kind, onDisk: found.memberId }))
  if (found.hasMember || found.hasProxy) {
    const [what, how] = found.hasMember ? ['member', 'etcd member'] : ['proxy', 'proxy']
    const text = `the server is already initialized as ${what} before, starting as ${how}...`
    say(system, 'N', 'etcdmain', text)
  }
  if (branch.kind !== 'proxy') {
    const { hasMember } = found
    return bootMember({ config, rules, hasMember, branch: branch.kind, files }, system)
  }
  const trouble = found.hasProxy ? undefined : proxyTrouble(config, system)
  if (trouble !== undefined) return fail(system, trouble)
  return { kind: 'proxy', proxy: startProxy(config, [], system) }
}

/** Why a new proxy does not know whom to ask. Source: etcdmain/etcd.go, startProxy. */
function proxyTrouble(config: Config, system: System): string | undefined {
  const parsed = parseUrl(config.discovery)
  const isBroken = parsed.kind === 'failed'
  if (
    !isBroken &&
    (config.discovery !== '' || parseUrlsMap(config.initialCluster).kind === 'map')
  ) {
    return undefined
  }
  greet(system)
  return isBroken ? formatUrlFailure(parsed.failure, 'quoted') : clusterTrouble(config, system)
}

interface MemberBoot {
  readonly config: Config
  readonly rules: Etcd34Rules
  readonly hasMember: boolean
  readonly branch: MemberBranch
  readonly files: NonNullable<StartOptions['files']>
}

function bootMember(member: MemberBoot, system: System): Booted | undefined {
  const { config, rules, hasMember, branch, files } = member
  // The checks run, and warn, a second time where the server begins.
  sayOutput(config.logLines, system)
  const trouble =
    bindPorts(config, system) ??
    (branch === 'restart' ? undefined : clusterTrouble(config, system)) ??
    retentionTrouble(config)
  if (trouble !== undefined) return fail(system, trouble)
  saySettings(config, branch === 'restart', system)
  const missing = peerTlsTrouble(config)
  if (missing !== undefined) return fail(system, missing)
  sayOutput(config.notices, system)
  touchDirectory(config, files, system)
  const startedUs = system.monotonic()
  const step = openDirectory({ config, branch }, startedUs, system)
  if (step === undefined) return undefined
  return { kind: 'booting', boot: { config, rules, startedUs, hasMember, step, held: [] } }
}

/**
 * Opens the database in the data directory, and goes on from there; waits as long as another process has it.
 */
function openDirectory(
  { config, branch }: Pick<MemberBoot, 'config' | 'branch'>,
  beganUs: Micros | null,
  system: System,
): BootStep | undefined {
  const opening = openDatabase(config, beganUs, system)
  if (opening?.kind !== 'open') return opening && { ...opening, branch }
  return firstStep({ config, branch }, system)
}

/**
 * Prints the settings of a member. A member that is there already gets two lines more; the list of
 * members is empty then, for it is not read.
 *
 * Source: etcd v3.4.23, embed/etcd.go, print.
 */
function saySettings(config: Config, isRestart: boolean, system: System): void {
  const tell = (text: string) => say(system, 'I', 'embed', text)
  const { electionTicks, tickUs } = config
  const heartbeat = tickUs / 1000
  tell(`name = ${config.name}`)
  if (config.isNewClusterForced) tell('force new cluster')
  tell(`data dir = ${config.dataDir}`)
  tell(`member dir = ${config.dataDir}/member`)
  if (config.walDir !== '') tell(`dedicated WAL dir = ${config.walDir}`)
  tell(`heartbeat = ${heartbeat}ms`)
  tell(`election = ${electionTicks * heartbeat}ms`)
  tell(`snapshot count = ${config.snapshotCount}`)
  if (config.discovery !== '') {
    tell(`discovery URL= ${config.discovery}`)
    if (config.discoveryProxy !== '') tell(`discovery proxy = ${config.discoveryProxy}`)
  }
  tell(`advertise client URLs = ${config.advertiseClientUrls.join(',')}`)
  if (!isRestart) return
  tell(`initial advertise peer URLs = ${config.advertisePeerUrls.join(',')}`)
  tell('initial cluster = ')
}

function firstStep(
  { config, branch }: Pick<MemberBoot, 'config' | 'branch'>,
  system: System,
): BootStep | undefined {
  if (branch === 'restart') {
    if (system.disk.isFull) {
      const what = 'failed to allocate space when creating new wal file (no space left on device)'
      say(system, 'E', 'wal', what)
    }
    if (isLogDamaged(config, system)) return fail(system, 'walpb: crc mismatch')
    if (config.discovery !== '') {
      const where = JSON.stringify(`${config.dataDir}/member/wal`)
      const what = 'discovery token ignored since a cluster has already been initialized.'
      say(system, 'W', 'etcdserver', `${what} Valid log found at ${where}`)
    }
    return startStep({ kind: 'restart' }, system)
  }
  const urls = urlsOf(config)
  const trouble = branch === 'join' ? joiningTrouble(config, urls) : foundingTrouble(config, urls)
  if (trouble !== undefined) return fail(system, trouble)
  return branch === 'join' ? joinStep(config, urls, system) : foundStep(config, urls, system)
}

/** With discovery a machine knows of itself alone. */
function urlsOf(config: Config): UrlsMap {
  if (config.discovery !== '') return new Map([[config.name, config.advertisePeerUrls]])
  const parsed = parseUrlsMap(config.initialCluster)
  return parsed.kind === 'map' ? parsed.urls : new Map()
}

const tokenOf = (config: Config): string =>
  config.discovery === '' ? config.initialClusterToken : config.discovery

function foundStep(config: Config, urls: UrlsMap, system: System): BootStep | undefined {
  const members = foundersOf(urls, tokenOf(config))
  const plan = planOf(config.name, members)
  if (config.discovery !== '') {
    const parsed = parseUrl(config.discovery)
    if (parsed.kind === 'failed') {
      failDiscovery(config, formatUrlFailure(parsed.failure, 'quoted'), system)
      return undefined
    }
    const options = {
      url: config.discovery,
      purpose: 'join',
      memberId: plan.id,
      registration: urlsText(urls),
      proxy: useProxy(config, system),
    } as const
    return { kind: 'discovering', id: plan.id, client: startSized(options, system) }
  }
  const others = remoteUrls(members, config.name)
  const fetch = beginFetch({ urls: others, limitUs: FOUNDER_LIMIT_US, isTold: false }, system)
  if (fetch === undefined) return startStep({ kind: 'found', ...plan }, system)
  return { kind: 'asking-founders', plan, fetch }
}

function joinStep(config: Config, urls: UrlsMap, system: System): BootStep | undefined {
  const members = foundersOf(urls, tokenOf(config))
  const others = remoteUrls(members, config.name)
  const fetch = beginFetch({ urls: others, limitUs: MEMBERS_LIMIT_US, isTold: true }, system)
  if (fetch !== undefined) return { kind: 'fetching-cluster', members, fetch }
  const why = 'could not retrieve cluster information from the given URLs'
  return fail(system, `cannot fetch cluster info from peer urls: ${why}`)
}

/** What a booting process becomes: a proxy, or a member as soon as its Raft is started by this plan. */
export type BootResult =
  | Extract<Booted, { kind: 'proxy' }>
  | { readonly kind: 'member'; readonly plan: RaftPlan }

/** Takes an input while a process boots; undefined while it goes on, or when it has ended. */
export function takeBootInput(
  boot: Boot,
  input: ProgramInput,
  system: System,
): BootResult | undefined {
  const { step } = boot
  switch (step.kind) {
    case 'locked-out': {
      if (input.kind !== 'timer' || input.timer !== LOCK_TIMER) return undefined
      boot.step = openDirectory({ ...boot, ...step }, step.beganUs, system) ?? step
      return undefined
    }
    case 'asking-founders': {
      const found = advanceFetch(step.fetch, input, system)
      return found && afterFounders(boot, step, found, system)
    }
    case 'fetching-cluster': {
      const found = advanceFetch(step.fetch, input, system)
      return found && afterCluster(boot, found, system)
    }
    case 'discovering': {
      if (!isSizedInput(step.client, input)) return undefined
      const outcome = advanceSized(step.client, input, {
        system,
        say: (...line) => say(system, ...line),
        countNames,
        rules: boot.rules.discovery,
      })
      return outcome && afterDiscovery(boot, outcome, system)
    }
    case 'starting':
      if (input.kind === 'timer' && input.timer === START_TIMER) {
        return { kind: 'member', plan: step.plan }
      }
      boot.step = afterInput(step, input, system)
      return undefined
  }
}

/** A founder whom another one knows, with client URLs, has been there before. */
function afterFounders(
  boot: Boot,
  { plan }: Extract<BootStep, { kind: 'asking-founders' }>,
  found: MembersFound,
  system: System,
): undefined {
  const known =
    found.kind === 'found' ? found.members.find((member) => member.id === plan.id) : undefined
  if (known !== undefined && known.clientUrls.length > 0 && !boot.rules.member.foundsAgain) {
    return fail(system, `member ${plan.id} has already been bootstrapped`)
  }
  return begin(boot, { kind: 'found', ...plan }, system)
}

function afterCluster(boot: Boot, found: MembersFound, system: System): undefined {
  const { config } = boot
  if (found.kind === 'failed') {
    return fail(system, `cannot fetch cluster info from peer urls: ${found.why}`)
  }
  const verdict = judgeCluster(config.name, foundersOf(urlsOf(config), tokenOf(config)), found)
  if (verdict.kind === 'differs') return fail(system, verdict.why)
  const { clusterId, members } = found
  return begin(boot, { kind: 'join', id: verdict.id, clusterId, members }, system)
}

function afterDiscovery(boot: Boot, outcome: SizedOutcome, system: System): BootResult | undefined {
  const { config } = boot
  switch (outcome.kind) {
    case 'cluster': {
      const parsed = parseUrlsMap(outcome.text)
      const urls: UrlsMap = parsed.kind === 'map' ? parsed.urls : new Map()
      if (hasDuplicateUrl(urls)) {
        return fail(system, `discovery cluster ${urlsText(urls)} has duplicate url`)
      }
      const plan = planOf(config.name, foundersOf(urls, config.discovery))
      return begin(boot, { kind: 'found', ...plan }, system)
    }
    case 'full':
      tellRefusal(config, 'cluster-full', system)
      // Source: etcd v3.4.23, etcdmain/etcd.go, startEtcdOrProxyV2: only an empty directory leaves a choice.
      if (config.discoveryFallback === 'proxy' && !boot.hasMember) {
        say(system, 'N', 'etcdmain', 'discovery cluster full, falling back to proxy')
        return { kind: 'proxy', proxy: startProxy(config, boot.held, system) }
      }
      failDiscovery(config, 'discovery: cluster is full', system)
      return undefined
    case 'panic':
      system.log(outcome.line)
      system.exit(2)
      return undefined
    case 'failed':
      failJoin(config, outcome, system)
      return undefined
  }
}

function begin(boot: Boot, plan: RaftPlan, system: System): undefined {
  boot.step = startStep(plan, system)
  return undefined
}

function fail(system: System, text: string): undefined {
  say(system, 'C', 'etcdmain', text)
  system.exit(1)
  return undefined
}
