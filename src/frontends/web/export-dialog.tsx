import { stageAsPng, stageAsSvg } from './export-image.ts'
import { handOut, saveRun } from './player.ts'

interface Export {
  readonly name: string
  readonly what: string
  readonly save: () => unknown
}

const EXPORTS: readonly Export[] = [
  {
    name: 'Story',
    what: 'with all that was done here; etcdsim run plays it',
    save: () => saveRun('yaml'),
  },
  { name: 'Picture', what: 'the machines as they are now, as SVG', save: saveSvg },
  { name: 'Picture as PNG', what: 'the same, for everything that cannot read SVG', save: savePng },
  {
    name: 'Events',
    what: 'one a line, as etcdsim trace prints them',
    save: () => saveRun('ndjson'),
  },
  {
    name: 'Recording',
    what: 'for asciinema, as etcdsim walk tells it',
    save: () => saveRun('cast'),
  },
]

function saveSvg(): void {
  handOut(stageAsSvg(), 'svg')
}

async function savePng(): Promise<void> {
  const picture = await stageAsPng()
  if (picture !== null) handOut(picture, 'png')
}

/** Everything that can be taken along. */
export function Save() {
  return (
    <>
      <h2>Save</h2>
      <ul class="exports">
        {EXPORTS.map(({ name, what, save }) => (
          <li key={name}>
            <button type="button" onClick={() => void save()}>
              {name} <span class="quiet">{what}</span>
            </button>
          </li>
        ))}
      </ul>
    </>
  )
}
