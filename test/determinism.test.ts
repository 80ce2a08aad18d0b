import { readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { expect, test } from 'vitest'

const SRC = resolve(import.meta.dirname, '../src')

/** The folders in dependency order: a file imports from its own folder or those before it. */
const ORDER = [
  'ground',
  'kernel',
  'text',
  'go',
  'network',
  'host',
  'raft',
  'goraft',
  'store',
  'mvcc',
  'lease',
  'auth',
  'discovery',
  'systemd',
  'cloudinit',
  'ignition',
  'lint',
  'machine',
  'etcd',
  'client',
  'world',
  'bug',
  'fault',
  'trace',
  'check',
  'explain',
  'scenario',
  'run',
  'explore',
  'index.ts',
  'tools.ts',
  'package.ts',
  'files.ts',
  'node.ts',
  'testing',
  'gateway',
  'web',
  'cli',
]
/** Pure cores see the ground files only. */
const GROUND_ONLY = ['raft', 'goraft', 'store', 'mvcc', 'lease', 'auth']
/** Views take values from these folders only, and mere types from the rest. */
const VIEWS: Record<string, readonly string[]> = {
  trace: ['ground', 'kernel', 'text', 'trace'],
  explain: ['ground', 'kernel', 'text', 'explain', 'trace'],
}
/** The same within etcd 3.4: what all know, the rooms, and what puts their parts together. */
const ORDER_34 = [
  ...['identity.ts', 'log.ts', 'member.ts', 'rules.ts'],
  ...['messages', 'options', 'transport', 'apply', 'raft', 'api', 'proxy', 'boot'],
  ...['state.ts', 'server.ts', 'start-member.ts', 'inspect.ts', 'program.ts'],
]
const WAYS_IN = ['testing', 'gateway', 'web', 'cli']
const NODE_ALLOWED = ['package.ts', 'files.ts', 'testing', 'gateway', 'cli', 'explore']

interface Import {
  readonly file: string
  readonly from: string
  readonly to: string
  readonly target: string
  readonly isType: boolean
}

function sourceFiles(folder: string): string[] {
  return readdirSync(folder)
    .sort()
    .flatMap((name) => {
      const path = join(folder, name)
      return statSync(path).isDirectory() ? sourceFiles(path) : /\.tsx?$/.test(name) ? [path] : []
    })
}

function roomOf(path: string): string {
  const [first = '', second] = relative(SRC, path).split('/')
  if (second !== undefined) return first
  return ORDER.includes(first) ? first : 'ground'
}

/** Static imports and exports, then imports made at run time. */
const IMPORT = /^(?:import|export)\s+(type\s+)?[^'"]*?from\s+'([^']+)'|\b()import\('([^']+)'\)/gm

function importsOf(file: string): Import[] {
  const text = readFileSync(file, 'utf8')
  return [...text.matchAll(IMPORT)].map((match) => {
    const target = match[2] ?? match[4] ?? ''
    const isInside = target.startsWith('.')
    const path = isInside ? resolve(dirname(file), target) : target
    return {
      file: relative(SRC, file),
      from: roomOf(file),
      to: isInside ? roomOf(path) : '',
      target: isInside ? relative(SRC, path) : target,
      isType: match[1] !== undefined,
    }
  })
}

const files = sourceFiles(SRC)
const imports = files.flatMap(importsOf)
const inside = imports.filter((found) => found.to !== '')
const show = (found: Import) => `${found.file} imports ${found.target}`

test('every folder of src has a place in the order', () => {
  expect([...new Set(files.map(roomOf))].filter((room) => !ORDER.includes(room))).toEqual([])
})

test('a file imports from its own folder or from folders before it, types included', () => {
  const upwards = inside.filter(({ from, to }) => ORDER.indexOf(to) > ORDER.indexOf(from))

  expect(upwards.map(show)).toEqual([])
})

test('the rooms of etcd 3.4 keep an order of their own', () => {
  const placeOf = (file: string) => ORDER_34.indexOf(file.split('/')[2] ?? '')
  const within = inside.filter(({ file, target }) =>
    [file, target].every((path) => path.startsWith('etcd/v34/')),
  )
  const strangers = files
    .map((file) => relative(SRC, file))
    .filter((file) => {
      return file.startsWith('etcd/v34/') && placeOf(file) === -1
    })
  const upwards = within.filter(({ file, target }) => placeOf(target) > placeOf(file))

  expect([...strangers, ...upwards.map(show)]).toEqual([])
})

test('pure cores import the ground files only', () => {
  const strangers = inside.filter(
    ({ from, to }) => GROUND_ONLY.includes(from) && to !== from && to !== 'ground',
  )

  expect(strangers.map(show)).toEqual([])
})

test('trace and explain take values from kernel and text only', () => {
  const strangers = inside.filter(({ from, to, isType }) => {
    const allowed = VIEWS[from]
    return allowed !== undefined && !isType && !allowed.includes(to)
  })

  expect(strangers.map(show)).toEqual([])
})

test('ways in import the public API, tools and files only; the command line starts the others', () => {
  const isOpen = (from: string, to: string): boolean =>
    to === from ||
    ['index.ts', 'tools.ts', 'package.ts', 'files.ts'].includes(to) ||
    (from === 'cli' && WAYS_IN.includes(to))
  const strangers = inside.filter(({ from, to }) => WAYS_IN.includes(from) && !isOpen(from, to))

  expect(strangers.map(show)).toEqual([])
})

test('only the ways in, files.ts and package.ts use modules of Node', () => {
  const strangers = imports.filter(
    ({ from, target }) => target.startsWith('node:') && !NODE_ALLOWED.includes(from),
  )

  expect(strangers.map(show)).toEqual([])
})

test('no file imports itself by way of others', () => {
  const edges = new Map<string, string[]>()
  for (const { file, target } of inside) edges.set(file, [...(edges.get(file) ?? []), target])

  expect(findCycle(edges)).toEqual([])
})

/** A path that ends where it begins; empty when there is none. */
function findCycle(edges: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const done = new Set<string>()
  const walk = (file: string, path: readonly string[]): readonly string[] => {
    const seen = path.indexOf(file)
    if (seen >= 0) return [...path.slice(seen), file]
    if (done.has(file)) return []
    for (const next of edges.get(file) ?? []) {
      const cycle = walk(next, [...path, file])
      if (cycle.length > 0) return cycle
    }
    done.add(file)
    return []
  }
  for (const file of edges.keys()) {
    const cycle = walk(file, [])
    if (cycle.length > 0) return cycle
  }
  return []
}

test('nothing in the simulation reads a clock, the environment or chance from outside', () => {
  const forbidden =
    /\b(Math\.(random|log|exp|pow|sin|cos)|Date\.now|new Date|performance\.|setTimeout|setInterval|setImmediate|process\.(env|hrtime|cpuUsage)|localeCompare|toLocale\w+|Intl\.|structuredClone|async |await )/
  const places = files
    .filter(
      (file) =>
        !['cli', 'gateway', 'web', 'testing', 'explore', 'package.ts', 'files.ts'].includes(
          roomOf(file),
        ),
    )
    .flatMap((file) =>
      readFileSync(file, 'utf8')
        .split('\n')
        .map((line, position) => ({ line, place: `${relative(SRC, file)}:${position + 1}` }))
        .filter(({ line }) => !/^\s*(\*|\/\/|\/\*)/.test(line) && forbidden.test(line))
        .map(({ place }) => place),
    )

  expect(places).toEqual([])
})

/** Longer files, up to 400 lines, each for a reason. */
const LONG: ReadonlyMap<string, string> = new Map([
  [
    'kernel/event-queue.ts',
    'the paths of every event are written out: as calls they took twice as long',
  ],
])

test('no file grows past 350 lines', () => {
  const long = files
    .map((file) => ({
      file: relative(SRC, file),
      lines: readFileSync(file, 'utf8').split('\n').length,
    }))
    .filter(({ file, lines }) => lines > (LONG.has(file) ? 401 : 351))

  expect(long).toEqual([])
})

test('no folder holds more than 30 files', () => {
  const countOf = (folder: string) => files.filter((file) => dirname(file) === folder).length
  const full = [...new Set(files.map((file) => dirname(file)))].filter((each) => countOf(each) > 30)

  expect(full.map((folder) => relative(SRC, folder))).toEqual([])
})
