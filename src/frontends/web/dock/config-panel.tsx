import { useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { STORY } from '../documents.ts'
import type { Flaw } from '../play.ts'
import { flawsOf, load } from '../player.ts'
import { ask, isBusy, mistakes, reel } from '../state.ts'

/** How long somebody must have stopped typing before a text is looked through; milliseconds. */
const PAUSE = 250

/** The user-data of the machines and the story itself, to be read, changed and played. */
export function Config() {
  const { documents } = reel.value
  const shown = useSignal(documents[1]?.file ?? STORY)
  const document = documents.find(({ file }) => file === shown.value) ?? documents[0]
  if (document === undefined) return <p class="quiet">There is nothing to edit.</p>
  return (
    <>
      <label class="file">
        <span>File</span>
        <select
          value={document.file}
          onChange={({ currentTarget }) => (shown.value = currentTarget.value)}
        >
          {documents.map(({ file, machines }) => (
            <option key={file} value={file}>
              {file === STORY
                ? 'The story'
                : `${machines.join(', ')}: ${file.replace(/^.*\//, '')}`}
            </option>
          ))}
        </select>
      </label>
      <Editor key={`${ask.value.story} ${document.file}`} {...document} />
    </>
  )
}

function Editor({ file, text }: { file: string; text: string }) {
  const draft = useSignal(ask.value.edits[file] ?? text)
  const flaws = useSignal<readonly Flaw[]>([])
  const area = useRef<HTMLTextAreaElement>(null)
  const written = draft.value
  useEffect(() => {
    let isLatest = true
    const timer = setTimeout(async () => {
      const found = await flawsOf(file, written)
      if (isLatest) flaws.value = found
    }, PAUSE)
    return () => {
      isLatest = false
      clearTimeout(timer)
    }
  }, [file, written, flaws])
  const all = [...flaws.value, ...mistakes.value.filter((one) => one.file !== file)]
  const isChanged = written !== text
  const boot = (): void => {
    const edits = { ...ask.value.edits, [file]: written }
    void load({ ...ask.value, edits, faults: [] })
  }
  return (
    <>
      <div class="editor">
        <Gutter count={written.split('\n').length} flaws={flaws.value} />
        <textarea
          ref={area}
          aria-label={file === STORY ? 'Text of the story' : `Text of ${file}`}
          aria-describedby="flaws"
          spellcheck={false}
          wrap="off"
          rows={Math.max(12, written.split('\n').length + 1)}
          value={written}
          onInput={({ currentTarget }) => (draft.value = currentTarget.value)}
        />
      </div>
      <Flaws flaws={all} goTo={(flaw) => goTo(area.current, flaw)} />
      <button type="button" class="boot" disabled={!isChanged || isBusy.value} onClick={boot}>
        {file === STORY ? 'Play this' : 'Boot with this'}
      </button>
    </>
  )
}

function Flaws({ flaws, goTo }: { flaws: readonly Flaw[]; goTo: (flaw: Flaw) => void }) {
  return (
    <ul class="flaws" id="flaws" data-testid="flaws">
      {flaws.map((flaw) => (
        <li key={`${flaw.line} ${flaw.column} ${flaw.what}`}>
          <button type="button" onClick={() => goTo(flaw)}>
            <b class={flaw.isError ? 'bad' : ''}>Line {flaw.line}</b> {flaw.what} {flaw.remedy}
          </button>
        </li>
      ))}
    </ul>
  )
}

function Gutter({ count, flaws }: { count: number; flaws: readonly Flaw[] }) {
  const marked = new Set(flaws.map(({ line }) => line))
  const numbers = Array.from({ length: count }, (_, position) => position + 1)
  return (
    <div class="gutter" aria-hidden="true">
      {numbers.map((number) => (
        <div key={number} class={marked.has(number) ? 'bad' : ''}>
          {number}
        </div>
      ))}
    </div>
  )
}

/** Puts the caret where a mistake is. */
function goTo(area: HTMLTextAreaElement | null, { line, column }: Flaw): void {
  if (area === null) return
  const before = area.value.split('\n').slice(0, line - 1)
  const at = before.reduce((sum, text) => sum + text.length + 1, 0) + column - 1
  area.focus()
  area.setSelectionRange(at, at)
}
