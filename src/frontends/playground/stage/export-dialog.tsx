import { signal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { downloadFile, savedFiles, saveRun } from '../player/player.ts'
import { currentRun, pendingEdits } from '../state.ts'
import { viewpoint } from './machine-view.ts'

interface Export {
  readonly name: string
  readonly description: string
  /**
   * Whether the export needs to rerun the scenario, and so is unavailable for a view-only trace.
   */
  readonly needsRerun?: boolean
  readonly save: () => unknown
}

const EXPORTS: readonly Export[] = [
  {
    name: 'Scenario',
    description: 'YAML with the assertions and your changes, for etcdsim run',
    needsRerun: true,
    save: () => saveRun('yaml'),
  },
  { name: 'SVG image', description: 'of the current frame', save: saveSvg },
  { name: 'PNG image', description: 'of the current frame', save: savePng },
  {
    name: 'Trace',
    description: 'one event per line, as printed by etcdsim inspect trace',
    save: () => saveRun('ndjson'),
  },
  {
    name: 'Recording',
    description: 'the output of etcdsim walk, for asciinema',
    save: () => saveRun('cast'),
  },
]

function saveSvg(): void {
  downloadFile(renderStageSvg(), 'svg')
}

async function savePng(): Promise<void> {
  const png = await renderStagePng()
  if (png !== null) downloadFile(png, 'png')
}

/** Whether the dialog was opened in place of copying a link. */
export const isLinkRefused = signal(false)

export function ExportDialog() {
  useEffect(
    () => () => {
      isLinkRefused.value = false
      savedFiles.value = []
    },
    [],
  )
  const run = viewpoint.value?.outside ?? currentRun.value
  if ('twoWorlds' in run)
    return <p>This lesson plays two scenarios. To save one, open stale-token or split-brain.</p>
  return (
    <>
      <h2>Save</h2>
      {isLinkRefused.value && (
        <p role="alert">
          No link was copied, because a link cannot hold your files or edits. Share the scenario
          instead.
        </p>
      )}
      {Object.keys(pendingEdits.value).length > 0 && (
        <p>The editor has changes that this run lacks. Only Scenario includes them.</p>
      )}
      <ul class="exports">
        {EXPORTS.filter(({ needsRerun }) => !needsRerun || run.canRerun).map(
          ({ name, description, save }) => (
            <li key={name}>
              <button type="button" onClick={() => void save()}>
                {name} <span class="quiet">{description}</span>
              </button>
            </li>
          ),
        )}
      </ul>
      <div role="status">
        <ul>
          {savedFiles.value.map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
      </div>
    </>
  )
}

/** CSS properties to inline, because the exported file has no style sheet. */
const INLINED_PROPERTIES = [
  'display',
  'fill',
  'stroke',
  'stroke-width',
  'stroke-dasharray',
  'stroke-dashoffset',
  'stroke-linecap',
  'stroke-linejoin',
  'opacity',
  'font-family',
  'font-size',
  'font-weight',
  'text-anchor',
  'paint-order',
]

/** Returns the current stage as a self-contained SVG document. */
function renderStageSvg(): string {
  const shown = document.querySelector('.stage svg')
  if (shown === null) return ''
  const copy = shown.cloneNode(true)
  if (!(copy instanceof SVGSVGElement)) return ''
  const originals = [shown, ...shown.querySelectorAll('*')]
  for (const [position, element] of [copy, ...copy.querySelectorAll('*')].entries()) {
    const source = originals[position]
    if (source === undefined) continue
    const computed = getComputedStyle(source)
    const style = INLINED_PROPERTIES.map(
      (name) => `${name}:${computed.getPropertyValue(name)}`,
    ).join(';')
    element.setAttribute('style', style)
    for (const name of ['class', 'role', 'tabindex', 'data-testid', 'aria-pressed']) {
      element.removeAttribute(name)
    }
  }
  const background = document.createElementNS('http://www.w3.org/2000/svg', 'rect')
  background.setAttribute('width', '100%')
  background.setAttribute('height', '100%')
  background.setAttribute('fill', getComputedStyle(document.body).backgroundColor)
  copy.prepend(background)
  copy.setAttribute('role', 'img')
  return new XMLSerializer().serializeToString(copy)
}

/** Renders the current stage as a PNG at twice its size. Returns null if encoding fails. */
async function renderStagePng(): Promise<Blob | null> {
  const image = new Image()
  image.src = `data:image/svg+xml,${encodeURIComponent(renderStageSvg())}`
  await image.decode()
  const canvas = document.createElement('canvas')
  canvas.width = image.width * 2
  canvas.height = image.height * 2
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height)
  return new Promise((resolve) => canvas.toBlob(resolve))
}
