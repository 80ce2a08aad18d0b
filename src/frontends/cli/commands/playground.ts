import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { basename, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { isLoopbackAddress } from '../../../base/address.ts'
import { MAX_PAGE_FILE_BYTES } from '../../../base/limits.ts'
import { builtinScenarios, PACKAGE_FOLDER, packageVersion } from '../../../harness/files/package.ts'
import { readText } from '../../../harness/files/read-file.ts'
import { TWO_WORLDS } from '../../../harness/scenario/lessons.ts'
import { listen } from '../../../interop/serve/listeners.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { isGeneratedScenario, scenarioNameOf } from '../../playground/documents.ts'
import { type CustomScenario, GUIDE_PATH } from '../../playground/embedded.ts'
import { formatLink, type Link, parseLink } from '../../playground/link.ts'
import { embedInPage, readCustomScenario, readPage } from '../playground-page.ts'
import { isTraceFile, loadTraceFile, type RunOverrides } from '../saved-trace.ts'
import { isTwoWorldsLesson, throwNotAScenario } from '../scenario-files.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { writeOutputFile } from '../write-file.ts'

export interface PlaygroundOptions extends RunOverrides {
  /** Port on 127.0.0.1. 0 selects any free port. */
  readonly port: number
  /** Whether to open a browser. */
  readonly open: boolean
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
  options: PlaygroundOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { port, open, seed, etcdVersion, bug = [], save } = options
  const page = readPage(save === undefined ? 'serve' : 'save')
  // The argument may be a link copied from the playground. Its fragment selects the run and the
  // time.
  const [, fragment = ''] = /#(.*\bs=.*)$/.exec(arg ?? '') ?? []
  const link: Link = parseLink(fragment) ?? {
    run: { scenarioName: arg ?? 'new-cluster', steps: [] },
  }
  const run = {
    ...link.run,
    ...(seed !== undefined && { seed }),
    ...(etcdVersion && { etcdVersion }),
    bugs: [...(link.run.bugs ?? []), ...findBugs(bug).map(({ name }) => name)],
  }
  const custom = readArgument(run, options, terminal)
  const start = formatLink({
    ...link,
    release: link.release ?? packageVersion(),
    run: { ...run, scenarioName: custom?.name ?? run.scenarioName },
  })
  const scenarios = custom === undefined ? [] : [custom]
  const needsContent = custom !== undefined || save !== undefined
  const html = needsContent ? embedInPage(page, { scenarios, start }) : page
  if (save !== undefined) {
    const file = { path: save, example: '--save playground.html' }
    terminal.files.claim([file])
    writeOutputFile(file, [html])
    terminal.out(`${pathToFileURL(resolve(save))}${start}\n`)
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
  terminal.out(`${address}${start}\n`)
  terminal.err('Press Ctrl-C to stop.\n')
  if (open) startBrowser(`${address}${start}`)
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
  { scenarioName: name, etcdVersion }: Link['run'],
  overrides: RunOverrides,
  { files }: Terminal,
): CustomScenario | undefined {
  if (isTwoWorldsLesson(name)) {
    if (overrides.bug?.length) throwNotAScenario('--bug')
    return etcdVersion && throwNotAScenario('--etcd-version')
  }
  if (isOfPage(name)) {
    // The version must be valid for the scenario before a browser opens.
    if (etcdVersion && !isGeneratedScenario(name)) readCustomScenario(name, etcdVersion)
    return undefined
  }
  const trace = isTraceFile(name) ? readText(name, PAGE_TRACE) : ''
  const saved = loadTraceFile(name, overrides)
  if (saved !== undefined) files.addInput(name)
  const custom = saved
    ? {
        name: scenarioNameOf(basename(name)),
        title: saved.scenario.title,
        file: name,
        edits: {},
        trace,
      }
    : readCustomScenario(name, etcdVersion, files.addInput).custom
  // A user's file must not take the place of a lesson.
  const isTaken = isOfPage(custom.name) || custom.name === TWO_WORLDS.name
  return isTaken ? { ...custom, name } : custom
}

const PAGE_TRACE = {
  maxBytes: MAX_PAGE_FILE_BYTES,
  hint: 'Read it with `walk` or `inspect`, or open its scenario.',
}

const isOfPage = (name: string): boolean =>
  builtinScenarios().includes(name) || isGeneratedScenario(name)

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
