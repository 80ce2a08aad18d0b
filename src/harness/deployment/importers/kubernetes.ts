import { hostOf, portOf } from '../../../base/address.ts'
import { REDACTED } from '../../../base/text/redact.ts'
import { createSourceText, type SourceText } from '../../../base/text/source.ts'
import {
  type Deployment,
  type Limit,
  lineChange,
  type Member,
  mergeDeployments,
  type Obstacle,
  throwNotUnderstood,
  type Word,
} from '../deployment.ts'
import {
  createCommandLimit,
  createDnsLimit,
  createLimit,
  createRestartLimit,
  createSetupLimit,
  createVariablesLimit,
} from '../limits.ts'
import {
  findConfigPath,
  isReadByEtcd,
  listInitialCluster,
  listUrls,
  needsPeers,
} from '../settings.ts'
import {
  applyImageDefaults,
  baseName,
  findImageObstacles,
  findImageTag,
  findImageWorkingDir,
  isEtcdImage,
  readLaunch,
  runsClient,
  runsEtcd,
} from './command.ts'
import { type Field, parseDocuments, setField } from './yaml.ts'

/** A larger replica count is almost certainly an error, and would take long to simulate. */
const MAX_REPLICAS = 15

/** A Pod, StatefulSet or Deployment with an etcd container. */
interface Workload {
  /** All objects in the given files. */
  readonly objects: readonly Field[]
  readonly object: Field
  /** The pod or pod template. */
  readonly pod: Field
  readonly container: Field
  readonly namespace: string
  /** The workload's index, which is the third byte of its pods' addresses. */
  readonly number: number
}

/** Imports the pods that run the etcd server. Services and ConfigMaps may be in any of the files. */
export function importKubernetes(sources: readonly SourceText[]): Deployment {
  const objects = sources
    .flatMap(parseDocuments)
    .flatMap((root) => (root.get('items').isList ? root.get('items').items : root))
  const workloads = objects.flatMap((object) => {
    if (isTask(object)) return []
    const pod = object.get('kind').text === 'Pod' ? object : object.get('spec', 'template')
    const container = pod
      .get('spec', 'containers')
      .items.find((candidate) => runsEtcd(readCommand(candidate), candidate.get('image').word.text))
    if (container === undefined) return []
    const namespace = findNamespace(object, container)
    return { objects, object, pod, container, namespace }
  })
  return mergeDeployments([
    ...workloads.map((workload, number) => importWorkload({ ...workload, number })),
    { limits: objects.flatMap(findObjectLimits) },
  ])
}

/** Whether an object runs to completion, such as a backup job or a Helm test. */
const isTask = (object: Field): boolean =>
  /Job$/.test(object.get('kind').word.text) ||
  object.get('metadata', 'annotations', 'helm.sh/hook').exists

const usesEtcdTools = (container: Field): boolean =>
  isEtcdImage(container.get('image').word.text) ||
  readCommand(container).some(({ text }) => /etcd(?:[cu]tl|brctl)/.test(text))

function findObjectLimits(object: Field): readonly Limit[] {
  const kind = object.get('kind')
  const subject = `the ${kind.text} ${object.get('metadata', 'name').text}`
  if (kind.text === 'NetworkPolicy') return [createLimit(kind.at, subject)]
  const job = kind.text === 'CronJob' ? object.get('spec', 'jobTemplate') : object
  const containers = job.get('spec', 'template', 'spec', 'containers').items
  if (!isTask(object) || !containers.some(usesEtcdTools)) return []
  return [(kind.text === 'Job' ? createSetupLimit : createLimit)(kind.at, subject)]
}

function findPodLimits({ pod, container }: Workload): readonly Limit[] {
  const spec = pod.get('spec')
  const ifPresent = (field: Field, create: typeof createLimit, subject: string) =>
    field.exists ? [create(field.at, subject)] : []
  const nameOf = (other: Field) => other.get('name').text
  return [
    ...spec
      .get('initContainers')
      .items.map((init) =>
        createCommandLimit(init.at, `the init container ${nameOf(init)}`, readCommand(init)),
      ),
    ...spec
      .get('containers')
      .items.filter((other) => nameOf(other) !== nameOf(container))
      .map((other) =>
        (usesEtcdTools(other) ? createSetupLimit : createLimit)(
          other.at,
          `the container ${nameOf(other)}`,
        ),
      ),
    ...container
      .get('lifecycle')
      .entries.map(([name, hook]) =>
        createCommandLimit(hook.at, `the ${name} hook`, hook.get('exec', 'command').words),
      ),
    ...container
      .get('envFrom')
      .items.flatMap((from) =>
        ifPresent(from.get('secretRef'), createVariablesLimit, 'the variables from a Secret'),
      ),
    // The kubelet restarts a container that fails one of these two probes.
    ...ifPresent(container.get('livenessProbe'), createRestartLimit, 'the liveness probe'),
    ...ifPresent(container.get('startupProbe'), createRestartLimit, 'the startup probe'),
    ...ifPresent(container.get('readinessProbe'), createLimit, 'the readiness probe'),
    ...ifPresent(container.get('resources', 'limits'), createLimit, 'the resource limits'),
    ...ifPresent(spec.get('hostAliases'), createDnsLimit, '"hostAliases"'),
    ...ifPresent(spec.get('dnsConfig'), createDnsLimit, '"dnsConfig"'),
  ]
}

const readCommand = (container: Field): readonly Word[] =>
  ['command', 'args'].flatMap((key) => container.get(key).words)

const isStatefulSet = ({ object }: Workload): boolean => object.get('kind').text === 'StatefulSet'

function importWorkload(workload: Workload): Deployment {
  const { object } = workload
  const name = object.get('metadata', 'name').text ?? 'etcd'
  const replicas = object.get('spec', 'replicas')
  const count = Number(replicas.text ?? 1)
  if (
    !Number.isInteger(count) ||
    count < 1 ||
    count > (isStatefulSet(workload) ? MAX_REPLICAS : 1)
  ) {
    throwNotUnderstood(
      replicas.at,
      `Cannot simulate ${replicas.text} replicas of ${name}.`,
      `Use a StatefulSet with 1 to ${MAX_REPLICAS} replicas.`,
    )
  }
  const nameOf = (index: number) => (isStatefulSet(workload) ? `${name}-${index}` : name)
  const [first] = importPod(workload, nameOf(0), 0).members
  const listed = first === undefined ? [] : listInitialCluster(first)
  const needed =
    Array.from({ length: isStatefulSet(workload) ? MAX_REPLICAS : 0 }).findLastIndex((_, index) =>
      listed.some(({ url }) => hostOf(url).startsWith(`${nameOf(index)}.`)),
    ) + 1
  const names = Array.from({ length: count }, (_, index) => nameOf(index))
  const missingService = first === undefined ? undefined : findMissingService(workload, first)
  const pods = mergeDeployments(names.map((pod, index) => importPod(workload, pod, index)))
  const isStuck = first !== undefined && needsPeers(first) && hasServingProbe(workload, first)
  const ordered = isStuck ? findOrderedStart(workload, names) : []
  const hidden = isStuck ? findUnpublishedAddresses(workload) : []
  const members = pods.members.map((member, index) => ({
    ...member,
    isHeldBack: member.isHeldBack === true || (ordered.length > 0 && index > 0),
    container:
      member.container &&
      (hidden.length > 0 ? { ...member.container, hostnames: [] } : member.container),
  }))
  // Every pod of a workload has the same obstacles.
  const obstacles = [
    ...pods.obstacles.slice(0, 1),
    ...(needed > 0 && needed !== count
      ? [describeReplicas(object.get('spec'), count, needed)]
      : []),
    ...(missingService === undefined ? [] : [describeMissingService(workload, missingService)]),
    ...ordered,
    ...hidden,
    ...(first === undefined ? [] : findClosedProbePorts(workload, first)),
  ]
  return { ...pods, members, obstacles, limits: [...pods.limits, ...findPodLimits(workload)] }
}

const describeReplicas = (spec: Field, count: number, needed: number): Obstacle => ({
  name: count < needed ? 'too-few-replicas' : 'too-many-replicas',
  at: spec.get('replicas').at,
  changes: setField(spec, 'replicas', `${needed}`),
  cause: `--initial-cluster lists ${needed} pods of the StatefulSet, but it has ${count < needed ? 'only ' : ''}${count}.`,
  fix: `Set replicas: ${needed}${count < needed ? '' : ', because a running cluster grows only through "etcdctl member add"'}.`,
})

/** If a pod's peer URL has the form `POD.SERVICE` but does not resolve, returns that Service's name. */
function findMissingService(workload: Workload, member: Member): string | undefined {
  const [url = ''] = listUrls(member, 'initial-advertise-peer-urls')
  const [pod, service] = hostOf(url).split('.')
  const isExpected = isStatefulSet(workload) && pod === member.name && service !== undefined
  return isExpected && member.container?.hostnames.includes(`${pod}.${service}`) === false
    ? service
    : undefined
}

const describeMissingService = ({ object }: Workload, service: string): Obstacle => ({
  name: 'no-pod-dns-names',
  at: object.get('spec', 'serviceName').at,
  cause: `The peer URLs use names of the form POD.${service}, but the pods do not get those names.`,
  fix: `Set serviceName: ${service}, and define the Service ${service} with clusterIP: None, publishNotReadyAddresses: true and a selector that matches the pods.`,
})

function importPod(workload: Workload, name: string, index: number): Deployment {
  const { pod, container, namespace, number } = workload
  const usesHostNetwork = pod.get('spec', 'hostNetwork').text === 'true'
  const address = `10.244.${number}.${index + 10}`
  const fields = new Map([
    ...['labels', 'annotations'].flatMap((map) =>
      pod
        .get('metadata', map)
        .entries.map(([key, { word }]) => [`metadata.${map}['${key}']`, word.text] as const),
    ),
    ['metadata.name', name],
    ['metadata.namespace', namespace],
    ["metadata.labels['apps.kubernetes.io/pod-index']", String(index)],
    ["metadata.labels['statefulset.kubernetes.io/pod-name']", name],
    ...(usesHostNetwork
      ? []
      : ['status.podIP', 'status.podIPs'].map((path) => [path, address] as const)),
  ])
  const variables = readEnvironment(workload, fields)
  const command = readCommand(container).map((word) => expand(word, variables))
  const image = container.get('image').word
  const known = [...variables]
    .filter(([variable]) => isReadByEtcd(variable))
    .map(([variable, word]) => [variable, requireValue(variable, word)] as const)
  const defaults = applyImageDefaults(image, command, new Map(known))
  const hostname = usesHostNetwork ? undefined : findPodHostname(workload, name)
  const { args, env } = readLaunch(
    command,
    defaults.env,
    (variable) => variables.get(variable)?.text ?? (variable === 'HOSTNAME' ? hostname : undefined),
  )
  const dns = findHostnames(workload, name, index, findClusterDomain([...args, ...env.values()]))
  const isStaticPod = usesHostNetwork && workload.object === pod
  // A Secret under envFrom may hold any variable.
  const hasUnseenVariables = container
    .get('envFrom')
    .items.some((from) => from.get('secretRef').exists)
  const refusals = hasUnseenVariables ? [] : findImageObstacles(image, command, variables)
  const member: Member = {
    name: isStaticPod ? null : name,
    at: container.at,
    platform: { kind: isStaticPod ? 'static-pod' : 'kubernetes' },
    container: usesHostNetwork ? null : { hostnames: dns.hostnames, address, ports: new Map() },
    args,
    env,
    configFile: findConfigMapFile(workload, { args, env }),
    imageTag: findImageTag(image.text),
    volumes: listPersistentMounts(workload),
    workingDir: container.get('workingDir').text ?? findImageWorkingDir(image.text),
    isHeldBack: refusals.length > 0,
  }
  return {
    members: [member],
    assumptions: dns.assumptions,
    limits: defaults.limits,
    obstacles: [
      ...refusals,
      ...findShellVariables([...args, ...env.values()], variables),
      ...findUndefinedHostname([...args, ...env.values()]),
    ],
  }
}

/** Returns undefined for the pod of a Deployment, whose name has a random suffix. */
function findPodHostname(workload: Workload, name: string): string | undefined {
  if (isStatefulSet(workload)) return name
  const { object, pod } = workload
  return pod.get('spec', 'hostname').text ?? (object === pod ? name : undefined)
}

/** A variable of a container. Its text is null if the files do not contain its value. */
type Variable = Omit<Word, 'text'> & { readonly text: string | null }
type Variables = ReadonlyMap<string, Variable>

function readEnvironment(workload: Workload, fields: ReadonlyMap<string, string>): Variables {
  const { container } = workload
  const variables = new Map<string, Variable>()
  for (const from of container.get('envFrom').items) {
    const reference = from.get('configMapRef', 'name')
    const map = findObject(workload, 'ConfigMap', reference.text)
    const isOptional = from.get('configMapRef', 'optional').text === 'true'
    if (!reference.exists || (map === undefined && isOptional)) continue
    const data = map?.get('data') ?? throwMissingConfigMap(reference)
    for (const [name, value] of data.entries)
      variables.set(`${from.get('prefix').text ?? ''}${name}`, value.word)
  }
  for (const entry of container.get('env').items) {
    const name = entry.get('name').word.text
    const from = entry.get('valueFrom')
    const reference = from.get('configMapKeyRef')
    if (!from.exists) variables.set(name, expandLeniently(entry.get('value').word, variables))
    else if (reference.exists) {
      const value = findObject(workload, 'ConfigMap', reference.get('name').text)?.get(
        'data',
        reference.get('key').word.text,
      )
      if (value?.exists === true) variables.set(name, value.word)
      else if (reference.get('optional').text !== 'true')
        variables.set(name, { text: null, at: entry.at })
    } else {
      // A secret's value does not matter, as long as all members have the same one.
      const isOpaque = from.get('secretKeyRef').exists && /PASS|TOKEN|SECRET/i.test(name)
      const text = isOpaque
        ? REDACTED
        : (fields.get(from.get('fieldRef', 'fieldPath').word.text) ?? null)
      variables.set(name, { text, at: entry.at })
    }
  }
  return variables
}

function requireValue(name: string, { text, at }: Variable): Word {
  if (text !== null) return { text, at }
  return throwNotUnderstood(
    at,
    `The value of ${name} is not in the given files.`,
    'If a ConfigMap defines it, pass that too. If it comes from a Secret or from the node, write a value into a copy of the manifest.',
  )
}

function throwMissingConfigMap({ text, at }: Field): never {
  return throwNotUnderstood(
    at,
    `The ConfigMap ${text} is not in the given files.`,
    'Pass its manifest too.',
  )
}

const KUBERNETES_VARIABLE = /\$\$|\$\((\w+)\)/g
const SHELL_VARIABLE = /\$\{(\w+)\}|\$(\w+)/g

/** Kubernetes expands `$(NAME)` if the variable is defined, and leaves everything else as it is. */
function expand({ text, at }: Word, variables: Variables): Word {
  const expanded = text.replace(KUBERNETES_VARIABLE, (match, name?: string) => {
    if (name === undefined) return '$'
    const variable = variables.get(name)
    return variable === undefined ? match : requireValue(name, variable).text
  })
  return { text: expanded, at }
}

/** Like `expand`, but returns an unknown value instead of throwing: etcd may not need the variable. */
function expandLeniently(word: Word, variables: Variables): Variable {
  const isUnknown = [...word.text.matchAll(KUBERNETES_VARIABLE)].some(
    ([, name = '']) => variables.get(name)?.text === null,
  )
  return isUnknown ? { text: null, at: word.at } : expand(word, variables)
}

function findShellVariables(words: readonly Word[], variables: Variables): readonly Obstacle[] {
  const references = words.flatMap(({ text, at }) =>
    [...text.matchAll(SHELL_VARIABLE)].flatMap(([match, braced, name = braced ?? '']) =>
      variables.has(name) ? { at, match, name } : [],
    ),
  )
  return references.slice(0, 1).map(({ at, match, name }) => ({
    name: 'unexpanded-variable',
    at,
    cause: `No shell runs here, and Kubernetes expands only $(${name}), so etcd gets the text ${match}.`,
    fix: `Write $(${name}) instead of ${match}, and likewise for any other variable.`,
    changes: references.map((own) => lineChange(own.at, own.match, `$(${own.name})`)),
  }))
}

/**
 * Finds references to `HOSTNAME` that stay unexpanded. The container has that variable, but
 * Kubernetes expands only the variables that the manifest defines.
 */
const findUndefinedHostname = (words: readonly Word[]): readonly Obstacle[] =>
  words
    .filter(({ text }) => /\$[({]?HOSTNAME\b/.test(text))
    .map(({ at }) => ({
      name: 'unexpanded-variable',
      at,
      cause:
        'Kubernetes expands only the variables that the manifest defines, and HOSTNAME is not one of them.',
      fix: 'Define HOSTNAME first under env, from the fieldRef metadata.name, and write $(HOSTNAME).',
    }))

const findObject = (
  { objects, namespace }: Workload,
  kind: string,
  name: string | undefined,
): Field | undefined =>
  objects.find(
    (object) =>
      object.get('kind').text === kind &&
      object.get('metadata', 'name').text === name &&
      (object.get('metadata', 'namespace').text ?? namespace) === namespace,
  )

/** Returns the Services whose selector matches the workload's pods. */
function listServices({ objects, pod }: Workload): readonly Field[] {
  return objects.filter((object) => {
    const selector = object.get('spec', 'selector').entries
    return (
      object.get('kind').text === 'Service' &&
      selector.length > 0 &&
      selector.every(([label, { text }]) => pod.get('metadata', 'labels', label).text === text)
    )
  })
}

/**
 * Returns the namespace of a workload. A manifest that declares none can be applied to any
 * namespace, so this assumes the one that all its URLs use, or else `default`.
 */
function findNamespace(object: Field, container: Field): string {
  const service = object.get('spec', 'serviceName').text
  const values = container.get('env').items.map((entry) => entry.get('value').text ?? '')
  const hosts = [...readCommand(container).map(({ text }) => text), ...values].flatMap((text) => [
    ...text.matchAll(/\/\/[^.,:\s]+\.([^.,:\s]+)\.([a-z0-9-]+)(?=\.svc\b|:\d)/g),
  ])
  const [namespace, ...others] = new Set(
    hosts.flatMap(([, own, label]) => (own === service && label !== 'svc' ? [label] : [])),
  )
  const agreed = others.length === 0 ? namespace : undefined
  return object.get('metadata', 'namespace').text ?? agreed ?? 'default'
}

const DEFAULT_CLUSTER_DOMAIN = 'cluster.local'

/**
 * Returns the cluster's DNS domain, which no manifest declares: the one that all the URLs use, or
 * else the default.
 */
function findClusterDomain(settings: readonly Word[]): string {
  const [domain, ...others] = new Set(
    settings.flatMap(({ text }) => text.match(/(?<=\.svc\.)[\w.-]+(?=:\d)/g) ?? []),
  )
  return domain !== undefined && others.length === 0 ? domain : DEFAULT_CLUSTER_DOMAIN
}

function findHostnames(workload: Workload, name: string, index: number, domain: string) {
  const { object, objects, namespace } = workload
  const services = listServices(workload)
  const serviceNames = services.map((service) => service.get('metadata', 'name').word.text)
  const governing =
    object.get('spec', 'serviceName').text ?? workload.pod.get('spec', 'subdomain').text
  const isAssumed =
    governing !== undefined && !objects.some((other) => other.get('kind').text === 'Service')
  const isHeadless = services.some(
    (service) =>
      service.get('metadata', 'name').text === governing &&
      service.get('spec', 'clusterIP').text === 'None',
  )
  // Departure: a Service always leads to the first of its pods.
  const names = [
    ...(isAssumed || isHeadless ? [`${findPodHostname(workload, name) ?? name}.${governing}`] : []),
    ...(index === 0 ? serviceNames : []),
  ]
  const suffixes = ['', `.${namespace}`, `.${namespace}.svc`, `.${namespace}.svc.${domain}`]
  return {
    hostnames: names.flatMap((host) => suffixes.map((suffix) => host + suffix)),
    assumptions: [
      ...(isAssumed
        ? [`The headless Service ${governing} exists, with publishNotReadyAddresses.`]
        : []),
      ...(names.length > 0 && !object.get('metadata', 'namespace').exists
        ? [`The namespace is "${namespace}".`]
        : []),
      ...(domain === DEFAULT_CLUSTER_DOMAIN
        ? []
        : [`The cluster's DNS domain is ${domain}, not the usual ${DEFAULT_CLUSTER_DOMAIN}.`]),
    ],
  }
}

/** Returns the number of the port that a probe connects to, or undefined if it runs a command. */
function findProbePort(container: Field, probe: Field): string | undefined {
  const [port] = ['httpGet', 'tcpSocket', 'grpc'].flatMap(
    (kind) => probe.get(kind, 'port').text ?? [],
  )
  const named = container.get('ports').items.find((item) => item.get('name').text === port)
  return port === undefined ? undefined : (named?.get('containerPort').text ?? port)
}

/**
 * Whether the readiness or startup probe needs a response that etcd gives only once the cluster has
 * reached a quorum.
 */
const hasServingProbe = ({ container }: Workload, member: Member): boolean =>
  ['readinessProbe', 'startupProbe'].some((key) => {
    const probe = container.get(key)
    const port = findProbePort(container, probe)
    // The metrics port responds from the start, and these paths do not involve the other members.
    const isLocal =
      listUrls(member, 'listen-metrics-urls').some((url) => portOf(url) === port) &&
      /^\/(livez|metrics)|serializable=true/.test(probe.get('httpGet', 'path').word.text)
    const isRequest = probe.get('httpGet').exists || probe.get('grpc').exists
    return runsClient(probe.get('exec', 'command').words) || (isRequest && !isLocal)
  })

/** Finds liveness and startup probes that can never succeed, because nothing listens on their port. */
function findClosedProbePorts({ pod, container }: Workload, member: Member): readonly Obstacle[] {
  // Another container may serve the port.
  if (pod.get('spec', 'containers').items.length > 1 || pod.get('spec', 'initContainers').exists)
    return []
  const listPorts = (kind: string, ...defaults: readonly string[]) => {
    const urls = listUrls(member, `listen-${kind}-urls`)
    return urls.length === 0 ? defaults : urls.map(portOf)
  }
  const open = [
    ...listPorts('client', '2379'),
    ...listPorts('peer', '2380'),
    ...listPorts('client-http'),
    ...listPorts('metrics'),
  ]
  return ['livenessProbe', 'startupProbe'].flatMap((key) => {
    const port = findProbePort(container, container.get(key))
    if (port === undefined || open.includes(port)) return []
    return {
      name: 'probe-port-closed',
      at: container.get(key).at,
      cause: `The ${key} uses port ${port}, on which etcd does not listen, so the kubelet keeps restarting the container.`,
      fix: `Add --listen-metrics-urls=http://0.0.0.0:${port}, or probe the client port.`,
      isFatal: true,
    }
  })
}

function findOrderedStart(
  workload: Workload,
  [first, second]: readonly string[],
): readonly Obstacle[] {
  const policy = workload.object.get('spec', 'podManagementPolicy')
  if (second === undefined || policy.text === 'Parallel') return []
  return [
    {
      name: 'ordered-start',
      at: policy.at,
      cause: `${first} is not ready without a quorum, and the StatefulSet creates ${second} only once ${first} is ready.`,
      fix: 'Set podManagementPolicy: Parallel, and recreate the StatefulSet, because the field cannot be changed in place.',
      changes: setField(workload.object.get('spec'), 'podManagementPolicy', 'Parallel'),
    },
  ]
}

function findUnpublishedAddresses(workload: Workload): readonly Obstacle[] {
  const name = workload.object.get('spec', 'serviceName').text
  const spec = findObject(workload, 'Service', name)?.get('spec')
  if (spec === undefined || spec.get('publishNotReadyAddresses').text === 'true') return []
  return [
    {
      name: 'unready-pods-not-published',
      at: spec.get('publishNotReadyAddresses').at,
      changes: setField(spec, 'publishNotReadyAddresses', 'true'),
      cause: `The Service ${name} has DNS records only for ready pods, and no pod is ready before it has found the others.`,
      fix: `Set publishNotReadyAddresses: true in the Service ${name}.`,
    },
  ]
}

function listPersistentMounts({ object, pod, container }: Workload): readonly string[] {
  const volumes = pod
    .get('spec', 'volumes')
    .items.filter(
      (volume) =>
        !['emptyDir', 'ephemeral'].some((kind) => volume.entries.some(([key]) => key === kind)),
    )
  const names = [
    ...volumes.map((volume) => volume.get('name').text),
    ...object
      .get('spec', 'volumeClaimTemplates')
      .items.map((claim) => claim.get('metadata', 'name').text),
  ]
  return container
    .get('volumeMounts')
    .items.filter((mount) => names.includes(mount.get('name').text))
    .map((mount) => mount.get('mountPath').word.text)
}

function findConfigMapFile(
  workload: Workload,
  launch: Pick<Member, 'args' | 'env'>,
): Member['configFile'] {
  const setting = findConfigPath(launch)
  if (setting === undefined) return null
  const maps = workload.pod
    .get('spec', 'volumes')
    .items.flatMap(
      (volume) => findObject(workload, 'ConfigMap', volume.get('configMap', 'name').text) ?? [],
    )
  const data = maps
    .map((map) => map.get('data', baseName(setting.text)))
    .find(({ exists }) => exists)
  if (data === undefined) {
    throwNotUnderstood(
      setting.at,
      `The configuration file ${setting.text} is in no ConfigMap of the given files.`,
      'Pass that ConfigMap too, or the file itself instead of this one.',
    )
  }
  // The content of a block scalar begins on the line after its key.
  return {
    path: setting.text,
    source: createSourceText(data.source.file, '\n'.repeat(data.line) + data.word.text),
  }
}
