import { readSetting } from '../../base/text/flag-variable.ts'
import { type Command, type CommandLine, expandCommand } from '../systemd/commands.ts'
import { parseEnvironmentFile } from '../systemd/environment-file.ts'

/** The unit settings that affect how a command runs. */
interface CommandContext {
  /** The `ExecStartPre` commands; empty if the command is itself one of them. */
  readonly preCommands: readonly CommandLine[]
  readonly environment: ReadonlyMap<string, string>
  readonly environmentFiles: readonly string[]
}

/**
 * A command that runs etcd in a container, converted to the equivalent command without a container.
 */
interface EtcdContainer {
  readonly command: Command
  /** The image tag without a leading `v`, such as `3.5.16`. `latest` if there is none. */
  readonly imageTag: string
  /** The settings that the conversion loses, each with the change that avoids it. */
  readonly skipped: readonly (readonly [subject: string, fix: string])[]
}

type Files = ReadonlyMap<string, string>

const FOLLOW_SUBCOMMANDS: ReadonlySet<string> = new Set(['logs', 'attach', 'wait', 'start'])

/** Flags of `docker run` and `rkt run` that take no value. */
const BOOLEAN_FLAGS =
  /^(-[ditP]+|--(detach|interactive|tty|rm|privileged|publish-all|init|read-only|inherit-env|no-overlay|trust-keys-from-https))$/
/**
 * Matches etcd images, e.g. "quay.io/coreos/etcd:v2.0.8", "bitnami/etcd:latest" or
 * "docker://gcr.io/etcd-development/etcd".
 */
const ETCD_IMAGE = /(?:^|\/)etcd(?::(?:v(?=\d))?(\w[\w.-]*))?(?:@\S+)?$/

const DETACH = /^(?:-[it]*d[it]*|--detach)$/

/** Returns true if the command exits without waiting for its container. */
export const isDetached = ({ args }: Command): boolean =>
  args[0] === 'create' || args.some((arg) => DETACH.test(arg))

/**
 * Converts a `docker run`, `podman run` or `rkt run` of an etcd image to the equivalent plain etcd
 * command. Returns undefined for any other command. A command that follows a container started
 * earlier, such as `docker logs -f`, is treated as that container.
 *
 * Departures: the container shares the host's network and disk and stays in the foreground. Mapped
 * ports and volumes are replaced by their host-side values.
 */
export function unwrapEtcdContainer(
  command: Command,
  unit: CommandContext,
  files: Files,
): EtcdContainer | undefined {
  const { program, args, path } = command
  if (program === 'rkt') return args[0] === 'run' ? unwrapRkt(command, files) : undefined
  if (program !== 'docker' && program !== 'podman') return undefined
  if (FOLLOW_SUBCOMMANDS.has(args[0] ?? '')) return unwrapFollowedContainer(command, unit, files)
  if (args[0] !== 'run' && args[0] !== 'create') return undefined
  const { options, rest } = parseOptions(args.slice(1))
  const image = ETCD_IMAGE.exec(rest[0] ?? '')
  if (image === null) return undefined
  // A container of the etcd image may run etcdctl, etcdutl or (in older releases) a shell instead
  // of etcd.
  const entrypoint = options.find(([option]) => option === '--entrypoint')?.[1] ?? rest[1] ?? ''
  if (/(?:^|\/)(?:\w*sh|etcd[cu]tl)$/.test(entrypoint)) return undefined
  const environment = new Map<string, string>()
  for (const [option, value] of options) {
    if (option === '--env-file') addFile(environment, files.get(value))
    if (option !== '-e' && option !== '--env') continue
    // `-e NAME` without a value copies that variable from the unit's environment.
    const inherited = command.environment.get(value)
    addVariable(environment, inherited === undefined ? value : `${value}=${inherited}`)
  }
  return toContainer(
    { path, image, words: rest.slice(1), environment, options },
    createHostMapper(options),
  )
}

function unwrapFollowedContainer(
  { args, program }: Command,
  unit: CommandContext,
  files: Files,
): EtcdContainer | undefined {
  const name = args.at(-1)
  for (const line of unit.preCommands) {
    const command = line.program === program ? expandCommand(line, unit, files) : undefined
    const named = command && parseOptions(command.args.slice(1)).options
    if (command === undefined || !named?.some(([key, value]) => key === '--name' && value === name))
      continue
    // Following the container keeps the unit active, as if it had not detached.
    const attached = { ...command, args: command.args.filter((arg) => !DETACH.test(arg)) }
    return unwrapEtcdContainer(attached, { ...unit, preCommands: [] }, files)
  }
  return undefined
}

function unwrapRkt({ args, path }: Command, files: Files): EtcdContainer | undefined {
  const image = args.map((arg) => ETCD_IMAGE.exec(arg)).find((match) => match !== null)
  if (image === undefined) return undefined
  const environment = new Map<string, string>()
  for (const [option, value] of parseOptions(args.slice(1)).options) {
    if (option === '--set-env-file') addFile(environment, files.get(value))
    if (option === '--set-env') addVariable(environment, value)
  }
  const begin = args.indexOf('--')
  const words = begin < 0 ? [] : args.slice(begin + 1).filter((arg) => arg !== '---')
  // rkt takes options on both sides of the image.
  const { options } = parseOptions(args.slice(1).filter((arg) => arg !== image.input))
  return toContainer({ path, image, words, environment, options }, (text) => text)
}

interface ContainerSpec extends Pick<Command, 'path' | 'environment'> {
  readonly image: RegExpExecArray
  /** The arguments after the image. The first may be the name of the executable. */
  readonly words: readonly string[]
  readonly options: readonly Option[]
}

function toContainer(spec: ContainerSpec, toHost: (text: string) => string): EtcdContainer {
  const { path, image, words, environment } = spec
  const [, imageTag = 'latest'] = image
  const flags = words[0]?.startsWith('-') === false ? words.slice(1) : words
  const command: Command = {
    path,
    program: imageTag.startsWith('2.') ? 'etcd2' : 'etcd',
    args: flags.map(toHost),
    environment: new Map([...environment].map(([name, value]) => [name, toHost(value)])),
  }
  return { command, imageTag, skipped: listSkipped(spec) }
}

/** The options that are simulated, that `listSkipped` examines, or that etcd does not notice. */
const KNOWN_OPTION =
  /^(-[it]+|-[epuv]|--(name|rm|interactive|tty|init|privileged|user|label|pull|ulimit|log-\w+|(set-)?env(-file)?|net(work)?|publish|volume|mount|entrypoint|exec|uuid-file-save|insecure-options|trust-keys-from-https))$/

function listSkipped({ words, environment, options }: ContainerSpec): EtcdContainer['skipped'] {
  const values = (...names: string[]) =>
    options.flatMap(([name, value]) => (names.includes(name) ? value : []))
  const setting = (flag: string) => readSetting(flag, words, environment)
  const skipped = options.flatMap(([name]): [string, string][] =>
    KNOWN_OPTION.test(name) ? [] : [[`option ${name}`, 'remove it']],
  )
  const [program = 'etcd'] = [...values('--entrypoint', '--exec'), ...words]
  if (!/^-|(^|\/)etcd$/.test(program)) skipped.push([`command ${program}`, 'run etcd directly'])

  const ports = values('-p', '--publish').flatMap(
    (value) => /^(?!127\.).*\d:(\d+)(\/tcp)?$/.exec(value)?.[1] ?? [],
  )
  const urls = [setting('listen-client-urls') ?? 'localhost', setting('listen-peer-urls')].flatMap(
    (list) => list?.split(',') ?? [],
  )
  const [network] = values('--net', '--network')
  const isMapped =
    network !== 'none' &&
    urls.every((url) => ports.some((port) => url.endsWith(`//0.0.0.0:${port}`)))
  if (network !== 'host' && !isMapped)
    skipped.push(['own network', 'use --net=host, or listen on 0.0.0.0 and map each port with -p'])

  const volumes = [
    ...values('-v', '--volume').map((value) => /^[^:]+:([^:]+)(?!.*\bro\b)(:|$)/.exec(value)),
    ...values('--mount').map((value) =>
      /^(?!.*(?:tmpfs|readonly)).*(?:target|dst|destination)=([^,]+)/.exec(value),
    ),
  ].flatMap((match) => match?.[1] ?? [])
  if (!volumes.some((volume) => isWithin(setting('data-dir') ?? '', volume)))
    skipped.push(['own data directory', 'set --data-dir to a path on a writable volume'])
  return skipped
}

export const isWithin = (path: string, directory: string): boolean =>
  `${path}/`.startsWith(directory.replace(/\/*$/, '/'))

type Option = readonly [name: string, value: string]

function parseOptions(args: readonly string[]): {
  readonly options: readonly Option[]
  readonly rest: readonly string[]
} {
  const options: Option[] = []
  let index = 0
  // Each iteration consumes one option.
  for (let option = args[index]; option?.startsWith('-') === true; option = args[index]) {
    if (option === '--') break
    const [, word = option, inside] = /^(--[^=]+)=(.*)$/s.exec(option) ?? []
    options.push([word, inside ?? args[index + 1] ?? ''])
    index += inside !== undefined || BOOLEAN_FLAGS.test(word) ? 1 : 2
  }
  return { options, rest: args.slice(index) }
}

function addVariable(environment: Map<string, string>, text: string): void {
  const [name = '', ...value] = text.split('=')
  environment.set(name, value.join('='))
}

function addFile(environment: Map<string, string>, content = ''): void {
  for (const [name, value] of parseEnvironmentFile(content)) environment.set(name, value)
}

/** Returns a function that rewrites container paths and ports to their host-side values. */
function createHostMapper(options: readonly Option[]): (text: string) => string {
  const volumes = options.flatMap(([option, value]) => {
    const [host = '', inside = ''] = value.split(':')
    return (option === '-v' || option === '--volume') && inside.startsWith('/')
      ? [[inside, host]]
      : []
  })
  const ports = options.flatMap(([option, value]) => {
    const [inside = '', host = ''] = value.split(':').reverse()
    return (option === '-p' || option === '--publish') && host !== '' ? [[inside, host]] : []
  })
  return (text) => {
    const volume = volumes.find(([inside = '']) => text.endsWith(`=${inside}`) || text === inside)
    if (volume !== undefined) return text.replace(volume[0] ?? '', volume[1] ?? '')
    // Rewrite only listen addresses. Advertised addresses already use the host's ports.
    return text.replace(/0\.0\.0\.0:(\d+)/g, (all, port) => {
      const host = ports.find(([inside]) => inside === port)?.[1]
      return host === undefined ? all : `0.0.0.0:${host}`
    })
  }
}
