// Rewrites scenario files from the notation of etcdsim 0.3 to that of 0.4, in place:
//
//   npx tsx scripts/convert-scenarios.ts FILE...
//
// A file may be YAML or JSON. Its `steps-file` is converted with it, and a file that is no
// scenario, such as user-data, is left alone. Each rule in `RULES` returns edits of the source
// text, so comments and layout survive. The text is parsed again after each rule.

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  parseAllDocuments,
  stringify,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml'

/** Replaces the text between two offsets. */
interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

type Rule = (file: ScenarioFile) => readonly Edit[]

/** The rules, in the order in which they run. Those after `flattenSteps` see flat steps. */
const RULES: readonly Rule[] = [
  healOnlyLinkFaults,
  flattenSteps,
  moveClusterVersion,
  keepMachinesOff,
  renameArgs,
  renameWindowStart,
  renameDeprecatedAssertions,
  renameDirectoryPaths,
  replaceBlock,
  replaceRespawn,
  replaceCreateToken,
  selectV2Api,
  renameEventFields,
  replaceMember,
  removeUnusedDiscovery,
]

/** The faults that a `heal` without a name ended in 0.3. */
const LINK_FAULTS = [
  ...['partition', 'isolate', 'partition-oneway', 'block'],
  ...['delay', 'packet-loss', 'duplicate', 'reorder'],
]

/** The other faults, each with the steps that end it if they name the same machines. */
const OTHER_FAULTS: Readonly<Record<string, readonly string[]>> = {
  crash: ['boot', 'reboot', 'start'],
  stop: ['boot', 'reboot', 'start'],
  pause: ['resume'],
  'clock-skew': [],
  'slow-disk': [],
  'full-disk': [],
  firewall: [],
  host: [],
  discovery: [],
  'drop-response': [],
  'delay-response': [],
}

/** The name for link faults that have none. */
const LINK_FAULT_NAME = 'link-fault'

/**
 * `heal: true` now ends every fault. Where a fault of another kind may be active at that time, the
 * step must name the link faults instead.
 */
function healOnlyLinkFaults(file: ScenarioFile): readonly Edit[] {
  const steps = file.steps.flatMap((node) => readNestedStep(file, node) ?? [])
  const links = steps.filter(({ type }) => LINK_FAULTS.includes(type))
  return steps.flatMap((heal) => {
    if (heal.type !== 'heal' || typeof heal.value === 'string') return []
    if (!steps.some((fault) => mayBeActive(fault, heal, steps))) return []
    const earlier = links.filter(({ at }) => heal.isTriggered || at <= heal.at)
    const names = [...new Set(earlier.map(({ name }) => name ?? LINK_FAULT_NAME))]
    const isShared = steps.some(
      ({ type, name }) => type in OTHER_FAULTS && names.includes(`${name}`),
    )
    if (names.length === 0 || isShared) {
      file.warn('A "heal" step now ends more faults than before. Check it by hand.')
      return []
    }
    const value = { heal: names.length === 1 ? names[0] : names }
    // A fault that waits for an event may not have started when it is healed.
    const mayFail = names.length > 1 && earlier.some(({ isTriggered }) => isTriggered)
    return [
      ...earlier
        .filter(({ name }) => name === undefined)
        .map(({ node }) => file.append(node, 'as', LINK_FAULT_NAME)),
      file.replaceValue(heal.node, 'do', value),
      ...(mayFail ? allowFailure(file, heal.node) : []),
    ]
  })
}

/** A step of 0.3, with its times in seconds. */
interface NestedStep {
  readonly node: YAMLMap
  readonly type: string
  readonly value: unknown
  readonly name: string | undefined
  readonly at: number
  readonly duration: number
  readonly isTriggered: boolean
}

function readNestedStep(file: ScenarioFile, node: YAMLMap): NestedStep | undefined {
  const { do: action, as, at, duration, when } = file.valueOf(node) as Record<string, unknown>
  const [entry] = Object.entries(action === 'heal' ? { heal: true } : (action ?? {}))
  if (entry === undefined) return undefined
  return {
    node,
    type: entry[0],
    value: entry[1],
    name: as === undefined ? undefined : String(as),
    at: toSeconds(at),
    duration: duration === undefined ? Number.POSITIVE_INFINITY : toSeconds(duration),
    isTriggered: when !== undefined,
  }
}

const SECONDS_PER_UNIT = { us: 1e-6, µs: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3600, d: 86_400 }

function toSeconds(duration: unknown): number {
  const parts = [...String(duration).matchAll(/([\d.]+)(us|µs|ms|s|m|h|d)/g)]
  return parts.reduce(
    (sum, [, count, unit]) =>
      sum + Number(count) * SECONDS_PER_UNIT[unit as keyof typeof SECONDS_PER_UNIT],
    0,
  )
}

/** Returns false if `fault` is no fault of `OTHER_FAULTS`, or is certainly over or yet to come. */
function mayBeActive(fault: NestedStep, heal: NestedStep, steps: readonly NestedStep[]): boolean {
  const endings = OTHER_FAULTS[fault.type]
  if (endings === undefined || fault.value === 'new-token') return false
  if (fault.at > heal.at && !heal.isTriggered) return false
  if (fault.isTriggered) return true
  if (fault.at + fault.duration < heal.at) return false
  const between = steps.filter(
    ({ at, isTriggered }) => !isTriggered && fault.at < at && at < heal.at,
  )
  if (between.some(({ type, value }) => type === 'heal' && value === fault.name)) return false
  const restored = between.filter(({ type }) => endings.includes(type)).flatMap(listMachines)
  return !listMachines(fault).every((machine) => restored.includes(machine))
}

function listMachines({ value }: NestedStep): readonly unknown[] {
  const isLongForm = typeof value === 'object' && value !== null && 'machine' in value
  return [isLongForm ? value.machine : value].flat()
}

/** `{ at: 5s, do: { crash: m1 } }` becomes `{ at: 5s, crash: m1 }`. */
function flattenSteps(file: ScenarioFile): readonly Edit[] {
  return file.steps.flatMap((step) => {
    const pair = file.pair(step, 'do')
    if (pair === undefined) return []
    const [start, end] = file.rangeOf(pair)
    const action = file.resolve(pair.value)
    if (!isMap(action)) return [{ start, end, text: file.formatPair('heal', true) }]
    const [inner, ...others] = action.items
    if (inner === undefined || others.length > 0) {
      file.warn('A "do" has no step type, or several. Convert it by hand.')
      return []
    }
    const type = file.textOf(inner.key)
    if (file.valueOf(inner.value) === null) {
      return [{ start, end, text: file.formatPair('heal', true) }]
    }
    // An anchor moves from the value of `do` to the value of the step type.
    const { value } = inner
    const ownAnchor = isAlias(value) ? value.source : (value as Node).anchor
    const anchor = ownAnchor ?? action.anchor
    if (isAlias(pair.value)) return [{ start, end, text: `${type}: *${anchor}` }]
    const [innerStart, innerEnd] = file.rangeOf(inner)
    const afterKey = file.text.slice(file.rangeOf(inner.key)[1], innerEnd)
    const isAnchorMoved = anchor !== ownAnchor
    const text = type + (isAnchorMoved ? afterKey.replace(':', `: &${anchor}`) : afterKey)
    const indentation = ' '.repeat(file.columnOf(start))
    const comments = file.text.slice(start, innerStart).match(/#.*/g) ?? []
    const excess = file.indentationOf(innerStart) - indentation.length
    const isOnOwnLine = file.text.slice(start, innerStart).includes('\n')
    const outdented =
      isOnOwnLine && excess > 0 ? text.replace(new RegExp(`\n {${excess}}`, 'g'), '\n') : text
    return [{ start, end, text: [...comments, outdented].join(`\n${indentation}`) }]
  })
}

/** `cluster.version` becomes `etcd-version`, and a cluster with only a size becomes a number. */
function moveClusterVersion(file: ScenarioFile): readonly Edit[] {
  const clusterPair = file.pair(file.root, 'cluster')
  const cluster = file.get(file.root, 'cluster')
  const version = file.pair(cluster, 'version')
  if (clusterPair === undefined || version === undefined || !isMap(cluster)) return []
  const text = `${file.formatKey('etcd-version')}: ${file.textOf(version.value)}`
  const hasComment = file.textOf(clusterPair).includes('#')
  return [
    ...(file.has(file.root, 'etcd-version')
      ? []
      : [file.insertBefore(file.root, clusterPair, text)]),
    cluster.items.length === 2 && !hasComment
      ? file.replaceValue(file.root, 'cluster', file.valueOf(file.get(cluster, 'size')))
      : file.remove(cluster, version),
  ]
}

/** A machine with user-data now boots at 0 s by default. In 0.3 it waited for a `boot` step. */
function keepMachinesOff(file: ScenarioFile): readonly Edit[] {
  const machines = file.items(file.get(file.root, 'machines')).filter(isMap)
  return machines.flatMap((machine) => {
    const isProvisioned = file.has(machine, 'user-data') || file.has(machine, 'datasources')
    const [first, second = first] = machine.items
    if (!isProvisioned || file.has(machine, 'boot-at') || second === undefined) return []
    // In a mapping that merges others, any position gives the key precedence.
    return [file.insertBefore(machine, second, file.formatPair('boot-at', 'never'))]
  })
}

/** `args` becomes `flags` in an etcd service and in a `start` step. */
function renameArgs(file: ScenarioFile): readonly Edit[] {
  const launches = [
    ...file.items(file.get(file.root, 'machines')).map((machine) => file.get(machine, 'etcd')),
    ...file.steps.flatMap((step) => [
      file.get(step, 'start'),
      file.get(step, 'boot', 'etcd'),
      file.get(step, 'reboot', 'etcd'),
    ]),
  ]
  return launches.flatMap((launch) => file.rename(launch, 'args', 'flags'))
}

/** `from` becomes `since` in an expectation. */
function renameWindowStart(file: ScenarioFile): readonly Edit[] {
  const expectations = file.items(file.get(file.root, 'expect'))
  return expectations.flatMap((expectation) => file.rename(expectation, 'from', 'since'))
}

/** Renames the assertions that 0.3 still accepted under their names of 0.2. */
function renameDeprecatedAssertions(file: ScenarioFile): readonly Edit[] {
  return file
    .items(file.get(file.root, 'expect'))
    .flatMap((item) => [item, file.get(item, 'always'), file.get(item, 'never')])
    .flatMap((assertions) => [
      ...file.rename(assertions, 'exit', 'exit-code'),
      ...file.rename(assertions, 'kept', 'holds'),
      ...file.rename(assertions, 'state', 'discovery-state'),
    ])
}

/** `from` and `to` become `path` and `new-path` in `move-dir` and `copy-dir`. */
function renameDirectoryPaths(file: ScenarioFile): readonly Edit[] {
  return file.steps
    .flatMap((step) => [file.get(step, 'move-dir'), file.get(step, 'copy-dir')])
    .flatMap((value) => [
      ...file.rename(value, 'from', 'path'),
      ...file.rename(value, 'to', 'new-path'),
    ])
}

/** `block` becomes `firewall`, which drops connection attempts by default. */
function replaceBlock(file: ScenarioFile): readonly Edit[] {
  return file.steps.flatMap((step) => file.rename(step, 'block', 'firewall'))
}

/** `respawn` becomes `start`, which unlike `respawn` fails the run if it has no effect. */
function replaceRespawn(file: ScenarioFile): readonly Edit[] {
  return file.steps
    .filter((step) => file.has(step, 'respawn'))
    .flatMap((step) => [...file.rename(step, 'respawn', 'start'), ...allowFailure(file, step)])
}

/** `create-token` becomes the etcdctl command that it ran. */
function replaceCreateToken(file: ScenarioFile): readonly Edit[] {
  return file.steps.flatMap((step) => {
    const pair = file.pair(step, 'create-token')
    if (pair === undefined) return []
    const { token, size } = file.valueOf(pair.value) as Record<string, unknown>
    const key = `/_etcd/registry/${token}/_config/size`
    const [start, end] = file.rangeOf(pair)
    const run = ['put', key, String(size), `--endpoints=${findRegistryAddress(file)}`]
    const [machine] = file.items(file.get(file.root, 'machines'))
    const to = file.has(file.root, 'cluster') ? 'm1' : file.valueOf(file.get(machine, 'name'))
    const etcdctl = { run, from: 'operator', to }
    return [{ start, end, text: file.formatPair('etcdctl', etcdctl) }]
  })
}

/** `put`, `get`, `delete` and `watch` always used the v2 API, which is now the default only on 0.4. */
function selectV2Api(file: ScenarioFile): readonly Edit[] {
  if (/^v?0\.4\b/.test(String(file.valueOf(file.get(file.root, 'etcd-version'))))) return []
  return file.steps
    .flatMap((step) => ['put', 'get', 'delete', 'watch'].map((type) => file.get(step, type)))
    .flatMap((request) =>
      isMap(request) && !file.has(request, 'api') ? [file.append(request, 'api', 'v2')] : [],
    )
}

/** Captures the host and the port of a URL, whose scheme is optional. */
const URL_HOST = /^(?:\w+:\/\/)?([^:/]+)(?::(\d+))?/

/** Returns the `ip:port` of the service for v3 discovery. */
function findRegistryAddress(file: ScenarioFile): string {
  const { ip, endpoint } = file.valueOf(file.get(file.root, 'discovery')) as Record<string, string>
  const [, host = '', port = '2379'] = URL_HOST.exec(endpoint ?? '') ?? []
  return `${ip ?? (/^[\d.]+$/.test(host) ? host : '10.10.10.200')}:${port}`
}

/** The value of a `member` step. */
interface MemberChange {
  readonly 'peer-urls'?: readonly string[]
  readonly learner?: boolean
  readonly from?: string
  readonly to?: string
  readonly timeout?: string
  readonly [verb: string]: unknown
}

/** `member` becomes what it ran: a request to the v2 members API if that is enabled, or etcdctl. */
function replaceMember(file: ScenarioFile): readonly Edit[] {
  return file.steps.flatMap((step) => {
    const pair = file.pair(step, 'member')
    if (pair === undefined) return []
    const change = file.valueOf(pair.value) as MemberChange
    const verb = ['add', 'remove', 'update', 'promote'].find((key) => key in change) ?? ''
    const name = String(change[verb])
    const { from, to, timeout, learner = false } = change
    const ownUrls = verb === 'add' ? [`http://${addressAt(file, name, step)}:2380`] : undefined
    const peerURLs = change['peer-urls'] ?? ownUrls
    const [start, end] = file.rangeOf(pair)
    const usesV2 = !learner && enablesV2Api(file)
    if (usesV2 && verb !== 'promote') {
      if (ownUrls !== undefined && peerURLs?.[0]?.includes(`//${name}:`))
        file.warn(`Replace "${name}" in the body of the curl step with its address.`)
      const path = verb === 'add' ? '' : `/$${name}`
      const curl = {
        method: { add: 'POST', remove: 'DELETE', update: 'PUT' }[verb],
        url: `http://${addressAt(file, to ?? from ?? '', step)}:2379/v2/members${path}`,
        from: from ?? to,
        headers: peerURLs && { 'Content-Type': 'application/json' },
        body: peerURLs && JSON.stringify({ peerURLs }),
        timeout,
      }
      return [{ start, end, text: file.formatPair('curl', curl) }]
    }
    const run = [
      `member ${verb} ${verb === 'add' ? name : `$${name}`}`,
      ...(peerURLs === undefined ? [] : [`--peer-urls=${peerURLs.join()}`]),
      ...(learner ? ['--learner'] : []),
    ].join(' ')
    const etcdctl = (from ?? to ?? timeout) === undefined ? run : { run, from, to, timeout }
    const edit = { start, end, text: file.formatPair('etcdctl', etcdctl) }
    return usesV2 ? [edit, ...expectExitCode(file, step)] : [edit]
  })
}

/** The v2 API cannot promote, so the status that is expected of a step becomes an exit code. */
function expectExitCode(file: ScenarioFile, step: YAMLMap): readonly Edit[] {
  const name = file.valueOf(file.get(step, 'as'))
  return file
    .items(file.get(file.root, 'expect'))
    .flatMap((item) => [item, file.get(item, 'never')])
    .filter((item) => name !== null && file.valueOf(file.get(item, 'response')) === name)
    .flatMap((item) => {
      if (file.has(item, 'body') || file.has(item, 'failure'))
        file.warn(`"${name}" now runs etcdctl. Replace its "body" or "failure" with "output".`)
      const status = file.pair(item, 'status')
      if (status === undefined) return []
      const [start, end] = file.rangeOf(status)
      const code = Number(file.valueOf(status.value)) < 300 ? 0 : 1
      return [{ start, end, text: file.formatPair('exit-code', code) }]
    })
}

/** Returns whether the version has the v2 API, and a setting or a user-data file turns it on. */
function enablesV2Api(file: ScenarioFile): boolean {
  const version = String(file.valueOf(file.get(file.root, 'etcd-version')))
  const isEnabled = /enable.v2(?!\W{1,4}false)/i.test(collectSettings(file, file.steps))
  return /^v?3\.[45]\b/.test(version) && isEnabled
}

/** Returns the machines, some steps and the user-data files that they name, as one text. */
function collectSettings(file: ScenarioFile, steps: readonly YAMLMap[]): string {
  const nodes = [file.get(file.root, 'cluster'), file.get(file.root, 'machines'), ...steps]
  const settings = JSON.stringify(nodes.map((node) => file.valueOf(node)))
  const userData = [...settings.matchAll(/"user-data":"([^"\\]+)"/g)].map(([, path = '']) => {
    const absolute = resolve(dirname(file.path), path)
    return existsSync(absolute) ? readFileSync(absolute, 'utf8') : ''
  })
  return [settings, ...userData].join()
}

/** A discovery service that nothing uses is now an error. It goes, also from partitions. */
function removeUnusedDiscovery(file: ScenarioFile): readonly Edit[] {
  const pair = file.pair(file.root, 'discovery')
  if (pair === undefined) return []
  const others = file.steps.filter((step) => !file.has(step, 'partition'))
  const settings = collectSettings(file, others)
  const { ip = '10.10.10.200', url = '' } = file.valueOf(pair.value) as Record<string, string>
  const isNamed = [ip, URL_HOST.exec(url)?.[1]].some((host) => host && settings.includes(host))
  const isAsserted = /"(registry|discovery-state)":|"discovery"/.test(
    JSON.stringify(file.valueOf(file.get(file.root, 'expect'))),
  )
  if (isNamed || isAsserted || /discovery(?![-_]srv)|base64/i.test(settings)) return []
  const started = file.steps.map((step) => file.valueOf(file.get(step, 'start', 'machine')))
  const isConfigured = (machine: unknown): boolean =>
    ['etcd', 'user-data', 'datasources'].some((key) => file.has(machine, key)) ||
    started.includes(file.valueOf(file.get(machine, 'name')))
  if (!file.items(file.get(file.root, 'machines')).every(isConfigured)) return []
  const groups = file.steps.flatMap((step) => file.items(file.get(step, 'partition')))
  return [
    file.remove(file.root, pair),
    ...groups.filter(isSeq).flatMap((group) => {
      const host = group.items.find((item) => file.valueOf(item) === 'discovery')
      return host === undefined ? [] : [file.remove(group, host)]
    }),
  ]
}

/** Returns the address of a machine at the time of a step. A role or an alias stands for itself. */
function addressAt(file: ScenarioFile, name: string, step: YAMLMap): string {
  const text = (node: unknown, key: string) => file.valueOf(file.get(node, key)) as string | null
  const declared = file.items(file.get(file.root, 'machines'))
  const own = declared.find((machine) => text(machine, 'name') === name)
  const moved = file.steps
    .slice(0, file.steps.indexOf(step))
    .flatMap((earlier) => [file.get(earlier, 'boot'), file.get(earlier, 'reboot')])
    .findLast((boot) => text(boot, 'machine') === name && file.has(boot, 'private-ipv4'))
  const shared = declared.filter((one) => text(one, 'private-ipv4') === text(own, 'private-ipv4'))
  const key = shared.length > 1 || !file.has(own, 'private-ipv4') ? 'public-ipv4' : 'private-ipv4'
  return text(moved, 'private-ipv4') ?? text(own, key) ?? name.replace(/^m(?=\d+$)/, '10.10.10.')
}

/** The new names of event fields, by event kind. */
const EVENT_FIELDS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'cluster.bootstrapped': { id: 'memberId', members: 'memberIds' },
  'cluster.version-changed': { from: 'previousVersion', to: 'clusterVersion' },
  'config.warning': { code: 'issueCode' },
  'discovery.registered': { url: 'peerUrl' },
  'member.added': { member: 'peerId' },
  'member.removed': { member: 'peerId' },
  'member.updated': { member: 'peerId' },
  'membership.applied': { members: 'membersDigest' },
  'raft.became-follower': { from: 'previousRole' },
  'raft.heartbeat-late': { to: 'peerId' },
  'raft.leader-changed': { from: 'previousLeaderId', to: 'peerId' },
  'raft.peer-unreachable': { peer: 'peerId' },
  'raft.snapshot-sent': { to: 'peerId' },
  'raft.truncated': { from: 'index' },
  'raft.voted': { candidate: 'peerId' },
  'standby.started': { leader: 'leaderUrl' },
  'store.changed': { action: 'operation', index: 'storeIndex' },
  'store.expired': { index: 'storeIndex' },
}

/** Renames the fields in the event patterns of steps, expectations and narration. */
function renameEventFields(file: ScenarioFile): readonly Edit[] {
  const patterns: YAMLMap[] = []
  for (const node of [file.root, ...file.steps]) {
    visit(node, { Map: (_, map) => void (file.has(map, 'kind') && patterns.push(map)) })
  }
  return patterns.flatMap((pattern) => {
    const kind = String(file.valueOf(file.get(pattern, 'kind')))
    if (kind === 'discovery.peers-listed' && file.has(pattern, 'peers')) {
      file.warn('"peers" of discovery.peers-listed now holds URLs. Check the pattern by hand.')
    }
    const names = Object.entries(EVENT_FIELDS[kind] ?? {})
    return names.flatMap(([from, to]) => file.rename(pattern, from, to))
  })
}

function allowFailure(file: ScenarioFile, step: YAMLMap): readonly Edit[] {
  return file.has(step, 'allow-failure')
    ? [file.replaceValue(step, 'allow-failure', true)]
    : [file.append(step, 'allow-failure', true)]
}

/** Precedes each line of the steps file, which thus becomes a YAML document of its own. */
const STEP_SEPARATOR = '\n--- # line of the steps file\n'

/** A parsed scenario, followed by the lines of its steps file. Finds nodes and creates edits. */
class ScenarioFile {
  readonly path: string
  readonly text: string
  readonly root: YAMLMap
  /** The items of `steps`, then the lines of the steps file. */
  readonly steps: readonly YAMLMap[]
  private readonly document: Document
  private readonly isJson: boolean
  private readonly stepLines: ReadonlySet<unknown>
  private readonly aliasTargets = new Map<Node, unknown>()

  /** @throws {Error} if the text is not valid YAML. */
  constructor(path: string, text: string) {
    const documents = parseAllDocuments(text, { merge: true })
    const [error] = documents.flatMap(({ errors }) => errors)
    const [document, ...lines] = documents
    if (error !== undefined || document === undefined)
      throw error ?? new Error('The file is empty.')
    visit(document, {
      Alias: (_, alias) => void this.aliasTargets.set(alias, alias.resolve(document)),
    })
    this.text = text
    this.path = path
    this.document = document
    this.root = document.contents as YAMLMap
    this.isJson = /^\s*\{\s*"/.test(text)
    this.stepLines = new Set(lines.map(({ contents }) => contents))
    this.steps = [...this.items(this.get(this.root, 'steps')), ...this.stepLines].filter(isMap)
  }

  /** Reports something that the user must convert by hand. */
  warn(message: string): void {
    console.error(`${this.path}: ${message}`)
    process.exitCode = 1
  }

  /** Returns the node that an alias refers to, or any other node unchanged. */
  resolve(node: unknown): unknown {
    return isAlias(node) ? this.aliasTargets.get(node) : node
  }

  /** Finds a key in a mapping, or in the mappings that it merges with `<<`. */
  pair(node: unknown, key: string): Pair | undefined {
    const map = this.resolve(node)
    if (!isMap(map)) return undefined
    const find = (name: string) =>
      map.items.find((pair) => isScalar(pair.key) && pair.key.source === name)
    const merged = this.resolve(find('<<')?.value)
    const bases = isSeq(merged) ? merged.items : [merged]
    return find(key) ?? bases.map((base) => this.pair(base, key)).find(isPair)
  }

  has(node: unknown, key: string): boolean {
    return this.pair(node, key) !== undefined
  }

  /** Returns the node at a path of keys, or undefined. */
  get(node: unknown, ...keys: readonly string[]): unknown {
    return keys.reduce((parent, key) => this.resolve(this.pair(parent, key)?.value), node)
  }

  items(node: unknown): readonly unknown[] {
    return isSeq(node) ? node.items.map((item) => this.resolve(item)) : []
  }

  valueOf(node: unknown): unknown {
    return isNode(node) ? node.toJS(this.document, { maxAliasCount: -1 }) : null
  }

  /** Returns the offsets of a node or a pair, without the white space after it. */
  rangeOf(node: unknown): readonly [start: number, end: number] {
    if (isPair(node)) return [this.rangeOf(node.key)[0], this.rangeOf(node.value ?? node.key)[1]]
    const [start = 0, end = 0] = (node as Node).range ?? []
    const isBlockCollection = (isMap(node) || isSeq(node)) && node.flow !== true
    if (isBlockCollection) return [start, this.rangeOf(node.items.at(-1))[1]]
    return [start, start + this.text.slice(start, end).trimEnd().length]
  }

  textOf(node: unknown): string {
    return this.text.slice(...this.rangeOf(node))
  }

  columnOf(offset: number): number {
    return offset - this.text.slice(0, offset).lastIndexOf('\n') - 1
  }

  /** Returns the number of spaces at the start of the line that contains an offset. */
  indentationOf(offset: number): number {
    return this.text.slice(offset - this.columnOf(offset), offset + 1).search(/[^ ]/)
  }

  formatKey(key: string): string {
    return this.isJson ? JSON.stringify(key) : key
  }

  /** Formats a key and a value on one line. */
  formatPair(key: string, value: unknown): string {
    const options = { collectionStyle: 'flow', lineWidth: 0 } as const
    const text = this.isJson ? JSON.stringify(value) : stringify(value, options).trimEnd()
    return `${this.formatKey(key)}: ${text}`
  }

  /** Renames a key. Returns no edit if the mapping does not have it. */
  rename(map: unknown, key: string, newKey: string): readonly Edit[] {
    const pair = this.pair(map, key)
    if (pair === undefined) return []
    const [start, end] = this.rangeOf(pair.key)
    return [{ start, end, text: this.textOf(pair.key).replace(key, newKey) }]
  }

  replaceValue(map: YAMLMap, key: string, value: unknown): Edit {
    const [start, end] = this.rangeOf(this.pair(map, key))
    return { start, end, text: this.formatPair(key, value) }
  }

  /** Adds a key at the end of a mapping. */
  append(map: YAMLMap, key: string, value: unknown): Edit {
    const last = map.items.at(-1)
    const [, end] = this.rangeOf(last)
    // In a block mapping, a comment stays on its line.
    const start = map.flow === true ? end : end + this.text.slice(end).search(/\r?\n|$/)
    return { start, end: start, text: this.separatorOf(map, last) + this.formatPair(key, value) }
  }

  insertBefore(map: YAMLMap, pair: Pair, text: string): Edit {
    const [start] = this.rangeOf(pair)
    return { start, end: start, text: text + this.separatorOf(map, pair) }
  }

  /** Removes a pair from a mapping, or an item from a flow list. A comment on its line stays. */
  remove(collection: YAMLMap | YAMLSeq, item: unknown): Edit {
    const [start, end] = this.rangeOf(item)
    const [after = ''] = /^\s*,?\s*/.exec(this.text.slice(end)) ?? []
    if (item !== collection.items.at(-1)) return { start, end: end + after.length, text: '' }
    const before = this.text.slice(0, start).trimEnd().replace(/,$/, '')
    return { start: before.length, end, text: '' }
  }

  /** Returns the text that separates a pair from its neighbour. */
  private separatorOf(map: YAMLMap, pair: Pair | undefined): string {
    const [start] = this.rangeOf(pair)
    const column = this.columnOf(start)
    const lineBreak = `\n${' '.repeat(column)}`
    if (map.flow !== true) return lineBreak
    return this.indentationOf(start) === column ? `,${lineBreak}` : ', '
  }
}

/** Applies edits that do not overlap. Aliases make a rule return some edits more than once. */
function applyEdits(text: string, edits: readonly Edit[]): string {
  const distinct = new Map(edits.map((edit) => [JSON.stringify(edit), edit]))
  const sorted = [...distinct.values()].sort((a, b) => a.start - b.start || a.end - b.end)
  const pieces = sorted.map(
    (edit, index) => text.slice(sorted[index - 1]?.end ?? 0, edit.start) + edit.text,
  )
  return pieces.join('') + text.slice(sorted.at(-1)?.end ?? 0)
}

function convertFile(path: string): void {
  const original = readFileSync(path, 'utf8')
  const file = new ScenarioFile(path, original.replaceAll('\r\n', '\n'))
  if (!file.has(file.root, 'duration')) return
  const stepsFile = file.valueOf(file.get(file.root, 'steps-file'))
  const stepsPath = stepsFile === null ? undefined : resolve(dirname(path), String(stepsFile))
  const lines =
    stepsPath === undefined ? [] : (readFileSync(stepsPath, 'utf8').match(/.*\S.*/g) ?? [])
  const converted = RULES.reduce(
    (text, rule) => applyEdits(text, rule(new ScenarioFile(path, text))),
    [file.text, ...lines].join(STEP_SEPARATOR),
  )
  // A rule may have written YAML into a line of the steps file, which must be JSON.
  const result = new ScenarioFile(path, converted)
  const steps = result.steps.slice(result.steps.length - lines.length)
  const [scenario = ''] = converted.split(STEP_SEPARATOR)
  writeFileSync(path, original.includes('\r\n') ? scenario.replaceAll('\n', '\r\n') : scenario)
  if (stepsPath === undefined) return
  writeFileSync(
    stepsPath,
    steps.map((step) => `${JSON.stringify(result.valueOf(step))}\n`).join(''),
  )
}

function main(paths: readonly string[]): void {
  if (paths.length === 0) {
    console.error('Usage: tsx scripts/convert-scenarios.ts FILE...')
    process.exitCode = 2
  }
  // A steps file is converted with the scenario that names it.
  for (const path of paths.filter((name) => !name.endsWith('.ndjson'))) {
    try {
      convertFile(path)
    } catch (error) {
      console.error(`${path}: ${error instanceof Error ? error.message : error}`)
      process.exitCode = 2
    }
  }
}

main(process.argv.slice(2))
