import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { basename, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { isLoopbackAddress } from '../../../base/address.ts'
import { builtinScenarios, PACKAGE_FOLDER } from '../../../harness/files/package.ts'
import { listen } from '../../../interop/serve/listeners.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { isGeneratedScenario, scenarioNameOf } from '../../playground/documents.ts'
import { type CustomScenario, GUIDE_PATH } from '../../playground/embedded.ts'
import { embedInPage, readCustomScenario, readPage } from '../playground-page.ts'
import { loadTraceFile, type RunOverrides, readNdjsonFile } from '../saved-trace.ts'
import { isTwoWorldsLesson, throwNotAScenario } from '../scenario-files.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { writeOutputFile } from '../write-file.ts'

export interface PlaygroundOptions {
  /** Port on 127.0.0.1. 0 selects any free port. */
  readonly port: number
  /** Whether to open a browser. */
  readonly open: boolean
  readonly seed?: string
  readonly bug?: readonly string[]
  /** Write the page to this file instead of serving it. */
  readonly save?: string
}

/**
 * Implements `etcdsim playground`: serves the playground until interrupted, or saves it to a file.
 * @throws {SimError} CLI_NO_SCENARIO, CLI_PLAYGROUND_NOT_BUILT, CLI_CANNOT_WRITE, and all codes of
 *   `parseScenario`, `loadTraceFile` and `listen`.
 */
export async function playgroundCommand(
  arg: string | undefined,
  { port, open, seed, bug = [], save }: PlaygroundOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const page = readPage(save === undefined ? 'serve' : 'save')
  // The argument may be a link copied from the playground. Its fragment selects the run and the
  // time.
  const [, link] = /#(.*\bs=.*)$/.exec(arg ?? '') ?? []
  const params = new URLSearchParams(link ?? { p: '1', s: arg ?? 'new-cluster' })
  const custom = readArgument(
    params.get('s') ?? '',
    {
      ...(seed === undefined ? {} : { seed }),
      bug,
    },
    terminal,
  )
  if (custom !== undefined) params.set('s', custom.name)
  if (seed !== undefined) params.set('seed', seed)
  for (const { name } of findBugs(bug)) params.append('b', name)
  const scenarios = custom === undefined ? [] : [custom]
  const needsContent = custom !== undefined || save !== undefined
  const html = needsContent ? embedInPage(page, { scenarios, start: `#${params}` }) : page
  if (save !== undefined) {
    const file = { path: save, example: '--save playground.html' }
    terminal.files.claim([file])
    writeOutputFile(file, [html])
    terminal.out(`${pathToFileURL(resolve(save))}#${params}\n`)
    return 0
  }
  const files = new Map([
    ['/', { type: 'text/html', body: html }],
    [
      `/${GUIDE_PATH}`,
      { type: 'text/plain', body: readFileSync(join(PACKAGE_FOLDER, GUIDE_PATH), 'utf8') },
    ],
  ])
  const server = createServer(({ url, headers }, response) => {
    // Accept only a loopback Host header. Otherwise a web site could read the scenario through DNS
    // rebinding.
    const isLoopback = isLoopbackAddress(headers.host ?? '')
    const file = isLoopback ? files.get(url ?? '') : undefined
    if (file === undefined) response.writeHead(isLoopback ? 404 : 403).end()
    else response.writeHead(200, { 'Content-Type': `${file.type}; charset=utf-8` }).end(file.body)
  })
  const interrupted = terminal.interrupted?.()
  const address = `http://127.0.0.1:${await listen(server, { address: '127.0.0.1', port })}/`
  terminal.out(`${address}#${params}\n`)
  terminal.err('Press Ctrl-C to stop.\n')
  if (open) startBrowser(`${address}#${params}`)
  await interrupted
  server.close()
  server.closeAllConnections()
  return 0
}

/**
 * Reads a trace or a scenario file. Returns undefined for a built-in or generated scenario, which
 * the page already has.
 */
function readArgument(
  name: string,
  overrides: RunOverrides,
  { files }: Terminal,
): CustomScenario | undefined {
  if (isTwoWorldsLesson(name)) return overrides.bug?.length ? throwNotAScenario('--bug') : undefined
  if (builtinScenarios().includes(name) || isGeneratedScenario(name)) return undefined
  const saved = loadTraceFile(name, overrides)
  if (saved === undefined) return readCustomScenario(name, files.addInput).custom
  files.addInput(name)
  const { title } = saved.scenario
  return {
    name: scenarioNameOf(basename(name)),
    title,
    file: name,
    edits: {},
    trace: readNdjsonFile(name),
  }
}

const OPENERS: Readonly<Record<string, readonly string[]>> = {
  darwin: ['open'],
  // `explorer` and `start` cannot be used, because they split a URL at `=` or `&`.
  win32: ['rundll32', 'url.dll,FileProtocolHandler'],
}

/** Errors are ignored: the user can still copy the printed URL. */
function startBrowser(address: string): void {
  const [program = 'xdg-open', ...args] = OPENERS[process.platform] ?? []
  spawn(program, [...args, address], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref()
}
