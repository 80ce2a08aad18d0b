import { useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import type { Issue } from '../../../base/errors.ts'
import { STORY } from '../documents.ts'
import { lintText, load } from '../player.ts'
import { ask, isBusy, issues, reel } from '../state.ts'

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
  const lintIssues = useSignal<readonly Issue[]>([])
  const area = useRef<HTMLTextAreaElement>(null)
  const written = draft.value
  useEffect(() => {
    let isLatest = true
    const timer = setTimeout(async () => {
      const found = await lintText(file, written)
      if (isLatest) lintIssues.value = found
    }, PAUSE)
    return () => {
      isLatest = false
      clearTimeout(timer)
    }
  }, [file, written, lintIssues])
  const all = [...lintIssues.value, ...issues.value.filter((one) => one.file !== file)]
  const isChanged = written !== text
  const boot = (): void => {
    const edits = { ...ask.value.edits, [file]: written }
    void load({ ...ask.value, edits, faults: [] })
  }
  return (
    <>
      <div class="editor">
        <Gutter count={written.split('\n').length} issues={lintIssues.value} />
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
      <IssueList issues={all} goTo={(issue) => goTo(area.current, issue)} />
      <button type="button" class="boot" disabled={!isChanged || isBusy.value} onClick={boot}>
        {file === STORY ? 'Play this' : 'Boot with this'}
      </button>
    </>
  )
}

function IssueList({ issues, goTo }: { issues: readonly Issue[]; goTo: (issue: Issue) => void }) {
  return (
    <ul class="flaws" id="flaws" data-testid="flaws">
      {issues.map((issue) => (
        <li key={`${issue.line} ${issue.column} ${issue.message}`}>
          <button type="button" onClick={() => goTo(issue)}>
            <b class={issue.severity === 'error' ? 'bad' : ''}>Line {issue.line ?? 1}</b>{' '}
            {issue.message} {issue.hint}
          </button>
        </li>
      ))}
    </ul>
  )
}

function Gutter({ count, issues }: { count: number; issues: readonly Issue[] }) {
  const marked = new Set(issues.map(({ line = 1 }) => line))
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
function goTo(area: HTMLTextAreaElement | null, { line = 1, column = 1 }: Issue): void {
  if (area === null) return
  const before = area.value.split('\n').slice(0, line - 1)
  const at = before.reduce((sum, text) => sum + text.length + 1, 0) + column - 1
  area.focus()
  area.setSelectionRange(at, at)
}
