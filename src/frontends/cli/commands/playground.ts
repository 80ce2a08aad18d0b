import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { throwIssue } from '../../../base/errors.ts'
import { parseScenario } from '../../../harness/scenario/parse.ts'
import { IncludedFiles, readDocument } from '../../../load-scenario.ts'
import { builtinScenarios, PACKAGE_FOLDER } from '../../../package.ts'
import { listen } from '../../gateway/listeners.ts'
import { resolveScenarioFile } from '../scenario-files.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { writeOutputFile } from '../write-file.ts'

export interface PlaygroundOptions {
  /** Port on 127.0.0.1. 0 selects any free port. */
  readonly port: number
  /** Whether to open a browser. */
  readonly open: boolean
  readonly seed?: string
  /** Write the page to this file instead of serving it. */
  readonly save?: string
}

/** With any other Host, a web site could read the scenario through DNS rebinding. */
const LOOPBACK_HOST = /^(127\.0\.0\.1|localhost)(:\d+)?$/i

/** A custom scenario, in the format that `src/frontends/web/state.ts` reads from the page. */
interface CustomScenario {
  readonly name: string
  readonly title: string
  /** Contents of the scenario file and of the files that it references. */
  readonly edits: Readonly<Record<string, string>>
}

/**
 * Implements `etcdsim playground`: serves the playground until interrupted, or saves it to a file.
 * @throws {SimError} CLI_NO_SCENARIO, CLI_PLAYGROUND_NOT_BUILT, CLI_CANNOT_WRITE, and all codes of
 *   `parseScenario` and `listen`.
 */
export async function playgroundCommand(
  arg: string | undefined,
  { port, open, seed, save }: PlaygroundOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const page = readPage()
  // The argument may be a link copied from the playground. Its fragment selects the run and the
  // time.
  const [, link] = /#(.*\bs=.*)$/.exec(arg ?? '') ?? []
  const params = new URLSearchParams(link ?? { p: '1', s: arg ?? 'new-cluster' })
  const name = params.get('s') ?? ''
  const custom = builtinScenarios().includes(name) ? undefined : readCustomScenario(name)
  const html = custom === undefined ? page : embedScenario(page, custom)
  if (custom !== undefined) params.set('s', custom.name)
  if (seed !== undefined) params.set('seed', seed)
  if (save !== undefined) {
    writeOutputFile({ path: save, example: '--save playground.html' }, html)
    terminal.out(`${pathToFileURL(resolve(save))}#${params}\n`)
    return 0
  }
  const server = createServer(({ url, headers }, response) => {
    const status = !LOOPBACK_HOST.test(headers.host ?? '') ? 403 : url === '/' ? 200 : 404
    response.writeHead(status, { 'Content-Type': 'text/html; charset=utf-8' })
    response.end(status === 200 ? html : '')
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

function readPage(): string {
  try {
    return readFileSync(join(PACKAGE_FOLDER, 'dist', 'playground.html'), 'utf8')
  } catch {
    return throwIssue({
      code: 'CLI_PLAYGROUND_NOT_BUILT',
      message: 'The playground has not been built.',
      hint: 'Run `npm run build` first.',
    })
  }
}

/**
 * Reads a scenario and the files that it references. Parsing it here reports errors before a
 * browser opens.
 */
function readCustomScenario(arg: string): CustomScenario {
  const { path, displayName } = resolveScenarioFile(arg)
  const text = readDocument(path)
  const included = new IncludedFiles(path)
  const files = new Map<string, string>()
  const { name, title } = parseScenario(text, {
    file: displayName,
    read(file) {
      const content = included.read(file)
      if (content !== undefined) files.set(file, content)
      return content
    },
  })
  return { name, title, edits: { scenario: text, ...Object.fromEntries(files) } }
}

function embedScenario(page: string, custom: CustomScenario): string {
  const json = JSON.stringify(custom).replaceAll('<', '\\u003c')
  // Use a replacer function, because `$&` is special in a replacement string.
  return page.replace(
    '<body>',
    () => `<body><script type="application/json" id="custom-scenario">${json}</script>`,
  )
}

const OPENERS: Readonly<Record<string, string>> = { darwin: 'open', win32: 'explorer' }

/** Errors are ignored: the user can still copy the printed URL. */
function startBrowser(address: string): void {
  const program = OPENERS[process.platform] ?? 'xdg-open'
  spawn(program, [address], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref()
}
