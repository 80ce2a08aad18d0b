import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { throwIssue } from '../../../base/errors.ts'
import { parseScenario } from '../../../harness/scenario/parse.ts'
import { readDocument, readDocumentBeside } from '../../../load-scenario.ts'
import { PACKAGE_FOLDER, builtinScenarios } from '../../../package.ts'
import { listen } from '../../gateway/ports.ts'
import { findFile } from '../scenario-files.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { writeWhole } from '../write-file.ts'

/** What `etcdsim play` was asked. */
export interface PlayOptions {
  /** On 127.0.0.1; 0 for any that is free. */
  readonly port: number
  /** Whether a browser is started, too. */
  readonly open: boolean
  readonly seed?: string
  /** The page becomes this file, and nothing is served. */
  readonly save?: string
}

/** A story of one's own, as the page takes it: `src/frontends/web/state.ts`. */
interface Own {
  readonly name: string
  readonly title: string
  /** The story's text, and those of the files that it names. */
  readonly edits: Readonly<Record<string, string>>
}

/**
 * Serves the playground until somebody ends it, or saves it.
 *
 * @throws {SimError} CLI_NO_SCENARIO, CLI_NO_PAGE, CLI_CANNOT_WRITE, all codes of `parseScenario`, and those of `listen`.
 */
export async function play(
  word: string | undefined,
  { port, open, seed, save }: PlayOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const page = pageText()
  // What the page calls its link leads to the same run and moment here.
  const [, link] = /#(.*\bs=.*)$/.exec(word ?? '') ?? []
  const parts = new URLSearchParams(link ?? { p: '1', s: word ?? 'new-cluster' })
  const name = parts.get('s') ?? ''
  const own = builtinScenarios().includes(name) ? undefined : ownStory(name)
  const html = own === undefined ? page : withOwn(page, own)
  if (own !== undefined) parts.set('s', own.name)
  if (seed !== undefined) parts.set('seed', seed)
  if (save !== undefined) {
    writeWhole({ path: save, example: '--save playground.html' }, html)
    terminal.out(`${pathToFileURL(resolve(save))}#${parts}\n`)
    return 0
  }
  const server = createServer(({ url }, response) => {
    const isPage = url === '/'
    response.writeHead(isPage ? 200 : 404, { 'Content-Type': 'text/html; charset=utf-8' })
    response.end(isPage ? html : '')
  })
  const interrupted = terminal.interrupted?.()
  const address = `http://127.0.0.1:${await listen(server, '127.0.0.1', port)}/`
  terminal.out(`${address}#${parts}\n`)
  terminal.err('Ctrl-C ends it.\n')
  if (open) startBrowser(`${address}#${parts}`)
  await interrupted
  server.close()
  server.closeAllConnections()
  return 0
}

function pageText(): string {
  try {
    return readFileSync(join(PACKAGE_FOLDER, 'dist', 'playground.html'), 'utf8')
  } catch {
    return throwIssue({
      code: 'CLI_NO_PAGE',
      message: 'The page has not been built.',
      hint: 'Run `npm run build` first.',
    })
  }
}

/** A story with all files that it names; read once, so that mistakes are told before a browser opens. */
function ownStory(word: string): Own {
  const { path, shownAs } = findFile(word)
  const text = readDocument(path)
  const files = new Map<string, string>()
  const { name, title } = parseScenario(text, {
    file: shownAs,
    read(file) {
      const beside = readDocumentBeside(path, file)
      if (beside !== undefined) files.set(file, beside)
      return beside
    },
  })
  return { name, title, edits: { story: text, ...Object.fromEntries(files) } }
}

function withOwn(page: string, own: Own): string {
  const json = JSON.stringify(own).replaceAll('<', '\\u003c')
  // A function: in a text `$&` would have a meaning.
  return page.replace(
    '<body>',
    () => `<body><script type="application/json" id="own">${json}</script>`,
  )
}

const OPENERS: Readonly<Record<string, string>> = { darwin: 'open', win32: 'explorer' }

/** Without a browser the address is still there to be copied. */
function startBrowser(address: string): void {
  const program = OPENERS[process.platform] ?? 'xdg-open'
  spawn(program, [address], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref()
}
