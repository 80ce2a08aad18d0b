import { renderStagePng, renderStageSvg } from './export-image.ts'
import { downloadFile, saveRun } from './player.ts'
import { currentRun } from './state.ts'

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
    description: 'one event per line, as printed by etcdsim trace',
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

export function ExportDialog() {
  return (
    <>
      <h2>Save</h2>
      <ul class="exports">
        {EXPORTS.filter(({ needsRerun }) => !needsRerun || currentRun.value.canRerun).map(
          ({ name, description, save }) => (
            <li key={name}>
              <button type="button" onClick={() => void save()}>
                {name} <span class="quiet">{description}</span>
              </button>
            </li>
          ),
        )}
      </ul>
    </>
  )
}
