import { signal, useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import type { Issue } from '../../base/errors.ts'
import { twinOf } from '../../harness/scenario/lessons.ts'
import { Save } from './export-dialog.tsx'
import { sayFault } from './fault.ts'
import { lens } from './machine-view.ts'
import { load, openFile, playSeed, switchTo, takeBack, takeBackCommands } from './player.ts'
import { ask, asTold, isEdited, lessons, reel, formatTime } from './state.ts'
import { addressNow } from './url-state.ts'

/** What can lie over the page. */
type Sheet = 'stories' | 'save' | 'help' | 'more'

/** What lies over the page; null for nothing. */
export const sheet = signal<Sheet | null>(null)
const isCopied = signal(false)

/** Copies the address of what is shown. */
export async function copyLink(): Promise<void> {
  await navigator.clipboard.writeText(addressNow())
  isCopied.value = true
  setTimeout(() => (isCopied.value = false), 1600)
}

/** Title, what was broken, and the quiet buttons. */
export function Head() {
  const { seed, faults } = ask.value
  const typed = faults.filter(({ does }) => does === 'type').length
  return (
    <header class="head">
      <h1 class="title">
        <button type="button" aria-haspopup="dialog" onClick={() => (sheet.value = 'stories')}>
          {reel.value.title}
        </button>
      </h1>
      {/* Where there is no room for all, the last ones are seen first. */}
      <div class="chips" ref={(chips) => chips?.scrollTo(9999, 0)}>
        {seed !== undefined && <Chip say={`seed ${seed}`} isShort takeBack={() => playSeed()} />}
        {faults.map(
          (fault, position) =>
            fault.does !== 'type' && (
              <Chip
                key={`${fault.at} ${fault.does}`}
                say={sayFault(fault)}
                at={fault.at}
                takeBack={() => takeBack(position)}
              />
            ),
        )}
        {typed > 0 && (
          <Chip
            say={typed === 1 ? '1 command' : `${typed} commands`}
            isShort
            takeBack={takeBackCommands}
          />
        )}
        {lens.value !== null && (
          <Chip
            say={`as ${lens.value.name} sees it`}
            isShort
            takeBack={() => (lens.value = null)}
          />
        )}
      </div>
      <span class="right">
        <Actions help="?" />
      </span>
      <button
        type="button"
        class="menu"
        aria-label="More"
        aria-haspopup="dialog"
        onClick={() => (sheet.value = 'more')}
      >
        ⋯
      </button>
    </header>
  )
}

interface ChipProps {
  readonly say: string
  /** When it was done. */
  readonly at?: number
  /** True: it is never cut. */
  readonly isShort?: boolean
  readonly takeBack: () => void
}

/** Something that makes the run, or the look at it, another one than the story's. */
function Chip({ say, at, isShort, takeBack }: ChipProps) {
  return (
    <button
      type="button"
      class={isShort ? 'chip short' : 'chip'}
      title={say}
      aria-label={`Take back: ${say}`}
      onClick={takeBack}
    >
      <span>{at === undefined ? say : `${say} at ${formatTime(at)}`}</span>
      <span aria-hidden="true">×</span>
    </button>
  )
}

/** What is done with the run as a whole: beside its title, or on a sheet where there is no room. */
function Actions({ help }: { help: string }) {
  const { edition } = reel.value
  const twin = twinOf(ask.value.story)
  const switchEdition = (name: string): void => {
    sheet.value = null
    void switchTo(name)
  }
  return (
    <>
      {twin === undefined ? (
        <span>etcd {edition}</span>
      ) : (
        <button
          type="button"
          title="The same in the other edition"
          onClick={() => switchEdition(twin)}
        >
          etcd {edition} ▾
        </button>
      )}
      {!isEdited.value && (
        <button type="button" onClick={() => void copyLink()}>
          {isCopied.value ? 'Copied' : 'Copy link'}
        </button>
      )}
      <button type="button" aria-haspopup="dialog" onClick={() => (sheet.value = 'save')}>
        Save
      </button>
      <button type="button" aria-label="Keys and marks" onClick={() => (sheet.value = 'help')}>
        {help}
      </button>
    </>
  )
}

const NAMES = { stories: 'Stories', save: 'Save', help: 'Keys and marks', more: 'More' } as const

/** What lies over the page: all stories, what can be saved, or the keys and marks. */
export function Sheets() {
  const element = useRef<HTMLDialogElement>(null)
  const shown = sheet.value
  useEffect(() => {
    if (shown === null) element.current?.close()
    else if (element.current?.open === false) element.current.showModal()
  }, [shown])
  return (
    <dialog
      ref={element}
      aria-label={shown === null ? '' : NAMES[shown]}
      onClose={() => (sheet.value = null)}
    >
      <button type="button" class="close" onClick={() => (sheet.value = null)}>
        Close
      </button>
      {shown === 'stories' && <Stories />}
      {shown === 'save' && <Save />}
      {shown === 'help' && <Help />}
      {shown === 'more' && (
        <div class="actions">
          <Actions help="Keys and marks" />
        </div>
      )}
    </dialog>
  )
}

function Stories() {
  const open = (name: string): void => {
    sheet.value = null
    void load(asTold(name))
  }
  return (
    <>
      <Open />
      {lessons.map(({ title, stories }) => (
        <section key={title}>
          <h2>{title}</h2>
          <ul>
            {stories.map((story) => (
              <li key={story.name}>
                <button
                  type="button"
                  data-story={story.name}
                  aria-current={story.name === ask.value.story ? 'true' : undefined}
                  onClick={() => open(story.name)}
                >
                  {story.title}
                </button>
              </li>
            ))}
          </ul>
        </section>
      ))}
    </>
  )
}

/** Plays a story that was saved, or written by hand. */
function Open() {
  const issues = useSignal<readonly Issue[]>([])
  const pick = (): void => {
    const input = document.createElement('input')
    input.type = 'file'
    input.accept = '.yaml,.yml'
    input.onchange = async () => {
      const [file] = input.files ?? []
      if (file === undefined) return
      issues.value = await openFile(file)
      if (issues.value.length === 0) sheet.value = null
    }
    input.click()
  }
  return (
    <section>
      <button type="button" class="quiet" onClick={pick}>
        Open a story from a file
      </button>
      {issues.value.map(({ line = 1, column = 1, message, hint }) => (
        <p key={`${line} ${column} ${message}`} role="alert">
          <b class="bad">Line {line}</b> {message} {hint}
        </p>
      ))}
    </section>
  )
}

const KEYS: readonly (readonly [string, string])[] = [
  ['→  ←', 'next step, step before'],
  ['.  ,', 'next moment, moment before'],
  ['Space', 'play, stop'],
  ['Home  End', 'to the beginning, to the end'],
  ['1 to 9', 'journal of a machine'],
  ['B  Esc', 'break something, or not'],
  ['L', 'see it as this machine does'],
  ['Y', 'copy the link'],
  ['?', 'this help'],
]

const MARKS: readonly (readonly [string, string])[] = [
  ['off', 'off or booting'],
  ['runs', 'runs, but is no member'],
  ['asks', 'asks for votes'],
  ['follower', 'follows'],
  ['leader', 'leads'],
]

function Help() {
  return (
    <>
      <h2>Marks</h2>
      <ul class="marks">
        {MARKS.map(([mark, words]) => (
          <li key={mark}>
            <svg width="40" height="40" class={`machine ${mark}`} aria-hidden="true">
              <rect class="box" x="4" y="4" width="32" height="32" rx="8" />
            </svg>
            {words}
          </li>
        ))}
      </ul>
      <h2>Keys</h2>
      <dl>
        {KEYS.map(([key, words]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>{words}</dd>
          </div>
        ))}
      </dl>
    </>
  )
}
