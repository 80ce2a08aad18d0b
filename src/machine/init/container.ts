import { type Command, type CommandLine, expandCommand } from '../systemd/commands.ts'
import { parseEnvironmentFile } from '../systemd/environment-file.ts'

/** What decides how a unit's command goes besides its words. */
export interface UnitOfCommand {
  /** What runs before; empty for a command that is itself one of these. */
  readonly preCommands: readonly CommandLine[]
  readonly environment: ReadonlyMap<string, string>
  readonly environmentFiles: readonly string[]
}

type Files = ReadonlyMap<string, string>

/** Options of `docker run` and `rkt run` that take no value of their own. */
const SWITCHES =
  /^(-[ditP]+|--(detach|interactive|tty|rm|privileged|publish-all|init|read-only|inherit-env|no-overlay|trust-keys-from-https))$/
/** Images whose program is etcd: "quay.io/coreos/etcd:v2.0.8", "docker://gcr.io/etcd-development/etcd". */
const ETCD_IMAGE = /(?:^|\/)etcd(?::v?(\d+)\.[\w.-]+)?(?:@\S+)?$/

/** Whether a command leaves its container running and ends. */
export const isDetached = ({ args }: Command): boolean =>
  args[0] === 'create' || args.some((arg) => /^(?:-[it]*d[it]*|--detach)$/.test(arg))

/**
 * The etcd that `docker run`, `podman run` or `rkt run` starts, as if it ran without a container; undefined for any
 * other command. Whoever follows a container that was started before, by `docker logs -f`, is that container.
 *
 * Departures: the container has the machine's network and disk, and stays in the foreground. Where a port or a folder
 * has another name outside, etcd knows it by that one.
 */
export function etcdInContainer(
  command: Command,
  unit: UnitOfCommand,
  files: Files,
): Command | undefined {
  const { program, args, path } = command
  if (program === 'rkt') return args[0] === 'run' ? inRkt(command, files) : undefined
  if (program !== 'docker' && program !== 'podman') return undefined
  if (/^(?:logs|attach|wait|start)$/.test(args[0] ?? '')) return followed(command, unit, files)
  if (args[0] !== 'run' && args[0] !== 'create') return undefined
  const { options, rest } = optionsOf(args.slice(1))
  const image = ETCD_IMAGE.exec(rest[0] ?? '')
  if (image === null) return undefined
  const environment = new Map<string, string>()
  for (const [option, value] of options) {
    if (option === '--env-file') addFile(environment, files.get(value))
    if (option === '-e' || option === '--env') add(environment, value)
  }
  return etcdOf({ path, image, words: rest.slice(1), environment }, outsideOf(options))
}

function followed(
  { args, program }: Command,
  unit: UnitOfCommand,
  files: Files,
): Command | undefined {
  const name = args.at(-1)
  for (const line of unit.preCommands) {
    const command = line.program === program ? expandCommand(line, unit, files) : undefined
    const named = command && optionsOf(command.args.slice(1)).options
    if (command === undefined || !named?.some(([key, value]) => key === '--name' && value === name))
      continue
    return etcdInContainer(command, { ...unit, preCommands: [] }, files)
  }
  return undefined
}

function inRkt({ args, path }: Command, files: Files): Command | undefined {
  const image = args.map((arg) => ETCD_IMAGE.exec(arg)).find((match) => match !== null)
  if (image === undefined) return undefined
  const environment = new Map<string, string>()
  for (const [option, value] of optionsOf(args.slice(1)).options) {
    if (option === '--set-env-file') addFile(environment, files.get(value))
    if (option === '--set-env') add(environment, value)
  }
  const begin = args.indexOf('--')
  const words = begin < 0 ? [] : args.slice(begin + 1).filter((arg) => arg !== '---')
  return etcdOf({ path, image, words, environment }, (text) => text)
}

interface Contained extends Pick<Command, 'path' | 'environment'> {
  readonly image: RegExpExecArray
  /** The program may be named once more. */
  readonly words: readonly string[]
}

function etcdOf(
  { path, image, words, environment }: Contained,
  outside: (text: string) => string,
): Command {
  const flags = words[0]?.startsWith('-') === false ? words.slice(1) : words
  return {
    path,
    program: image[1] === '2' ? 'etcd2' : 'etcd',
    args: flags.map(outside),
    environment: new Map([...environment].map(([name, value]) => [name, outside(value)])),
  }
}

type Option = readonly [name: string, value: string]

function optionsOf(args: readonly string[]): {
  readonly options: readonly Option[]
  readonly rest: readonly string[]
} {
  const options: Option[] = []
  let place = 0
  // Each round takes an option.
  for (let option = args[place]; option?.startsWith('-') === true; option = args[place]) {
    if (option === '--') break
    const [, word = option, inside] = /^(--[^=]+)=(.*)$/s.exec(option) ?? []
    options.push([word, inside ?? args[place + 1] ?? ''])
    place += inside !== undefined || SWITCHES.test(word) ? 1 : 2
  }
  return { options, rest: args.slice(place) }
}

function add(environment: Map<string, string>, text: string): void {
  const [name = '', ...value] = text.split('=')
  environment.set(name, value.join('='))
}

function addFile(environment: Map<string, string>, content = ''): void {
  for (const [name, value] of parseEnvironmentFile(content)) environment.set(name, value)
}

/** Puts the machine's names of folders and ports in the place of the container's. */
function outsideOf(options: readonly Option[]): (text: string) => string {
  const folders = options.flatMap(([option, value]) => {
    const [host = '', inside = ''] = value.split(':')
    return /^(?:-v|--volume)$/.test(option) && inside.startsWith('/') ? [[inside, host]] : []
  })
  const ports = options.flatMap(([option, value]) => {
    const [inside = '', host = ''] = value.split(':').reverse()
    return /^(?:-p|--publish)$/.test(option) && host !== '' ? [[inside, host]] : []
  })
  return (text) => {
    const folder = folders.find(([inside = '']) => text.endsWith(`=${inside}`) || text === inside)
    if (folder !== undefined) return text.replace(folder[0] ?? '', folder[1] ?? '')
    // Only where it listens: what others are told is meant for the outside already.
    return text.replace(/0\.0\.0\.0:(\d+)/g, (all, port) => {
      const host = ports.find(([inside]) => inside === port)?.[1]
      return host === undefined ? all : `0.0.0.0:${host}`
    })
  }
}
