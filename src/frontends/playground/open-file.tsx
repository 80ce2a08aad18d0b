import { SimError, throwIssue } from '../../base/errors.ts'
import { formatMebibytes, MAX_PAGE_FILE_BYTES } from '../../base/limits.ts'
import { decodeText } from '../../base/text/encoding.ts'
import { SCENARIO_FILE } from './documents.ts'
import { reject } from './notices.tsx'
import { load, openWorkspace } from './player/player.ts'
import { showInitialView } from './report/failures.ts'
import type { RunSpec } from './run-spec.ts'
import { findSandboxFor, formatSandboxName } from './sandbox.ts'
import { activeTab, currentRun, defaultRunSpec, issues, runSpec } from './state.ts'

/** Returns true if `spec` has become the current run. If it was invalid, shows the errors. */
export function confirmLoaded(spec: RunSpec): boolean {
  if (runSpec.value === spec) return true
  if (issues.value.length > 0) reject(spec.file ?? spec.scenarioName, issues.value)
  issues.value = []
  return false
}

/**
 * Loads a run that the user has chosen. If it is invalid, keeps the current run and returns false.
 * @param workspace - Default: that of the run.
 */
export async function openRun(spec: RunSpec, workspace?: string): Promise<boolean> {
  const origin = workspace === undefined ? openWorkspace(spec) : { workspace }
  if (!(await load(spec, undefined, origin)) || !confirmLoaded(spec)) return false
  if (activeTab.value === 'config') activeTab.value = 'journal'
  showInitialView()
  return true
}

/** @throws {SimError} FILE_TOO_LARGE, TEXT_BINARY. */
async function readText(file: File): Promise<string> {
  const stream = file.name.endsWith('.gz')
    ? file.stream().pipeThrough(new DecompressionStream('gzip'))
    : file.stream()
  const reader = stream.getReader()
  const chunks: BlobPart[] = []
  let size = 0
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    size += read.value.length
    if (size > MAX_PAGE_FILE_BYTES)
      throwIssue({
        code: 'FILE_TOO_LARGE',
        message: `The file is larger than the limit of ${formatMebibytes(MAX_PAGE_FILE_BYTES)}.`,
        hint: 'Read it with `etcdsim walk` or `etcdsim inspect`.',
      })
    chunks.push(read.value)
  }
  return decodeText(new Uint8Array(await new Blob(chunks).arrayBuffer()), file.name)
}

/** Opens a scenario or a trace, which may be gzipped. See `openRun`. */
async function openFile(file: File): Promise<boolean> {
  const { name } = file
  let text: string
  try {
    text = await readText(file)
  } catch (thrown) {
    const damaged = {
      message: 'The file is damaged or cannot be read.',
      hint: 'Download it again.',
    }
    reject(name, thrown instanceof SimError ? thrown.issues : [damaged])
    return false
  }
  const isTrace = /\.ndjson(\.gz)?$/.test(name) || text.startsWith('{"kind":"etcdsim-trace"')
  const content = isTrace ? { edits: {}, trace: text } : { edits: { [SCENARIO_FILE]: text } }
  return openRun({ scenarioName: name, file: name, steps: [], ...content })
}

/** Offers the alternatives to a built-in scenario, such as opening a file. */
export function OpenFile({ onOpened }: { onOpened: () => void }) {
  const finish = (isOpen: boolean): void => {
    if (isOpen) onOpened()
  }
  const openSandbox = (): void => {
    const name = formatSandboxName(findSandboxFor(currentRun.value))
    void openRun(defaultRunSpec(name)).then(finish)
  }
  const pick = (): void => {
    const input = document.createElement('input')
    input.type = 'file'
    input.accept = '.yaml,.yml,.ndjson,.gz'
    input.onchange = () => {
      const [file] = input.files ?? []
      if (file !== undefined) void openFile(file).then(finish)
    }
    input.click()
  }
  return (
    <section class="open-file">
      <p class="buttons">
        <button type="button" onClick={openSandbox}>
          New sandbox
        </button>
        <button type="button" onClick={pick}>
          Open a scenario or trace
        </button>
      </p>
    </section>
  )
}

/** Opens a file that is dropped on the page. */
export function installFileDrop(): void {
  addEventListener('dragover', (event) => {
    if (event.dataTransfer?.types.includes('Files')) event.preventDefault()
  })
  addEventListener('drop', (event) => {
    const [file] = event.dataTransfer?.files ?? []
    if (file === undefined) return
    event.preventDefault()
    void openFile(file)
  })
}
