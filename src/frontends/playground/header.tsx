import { signal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { isSameJson } from '../../base/json.ts'
import { parseEtcdVersion } from '../../base/version.ts'
import { COURSE, findLessonNumber, findVersionCounterpart } from '../../harness/scenario/lessons.ts'
import { type AddedStep, formatStep, isCommand, timeOf } from './added-step.ts'
import { copyText } from './clipboard.ts'
import { GUIDE_PATH } from './embedded.ts'
import {
  rerunWithSeed,
  switchScenario,
  switchVersion,
  undoCommands,
  undoStep,
} from './player/player.ts'
import { Verdict } from './report/failure-view.tsx'
import { showInitialView } from './report/failures.ts'
import { ReportLink } from './report/report.tsx'
import { ScenarioMenu } from './scenario-menu.tsx'
import { ExportDialog, isLinkRefused } from './stage/export-dialog.tsx'
import { leaveViewpoint, viewpoint } from './stage/machine-view.ts'
import { Inspector } from './stage/raft/inspector.tsx'
import {
  baselineRun,
  builtInName,
  currentFrame,
  currentRun,
  dockChoice,
  findScenario,
  formatTime,
  hasOwnFiles,
  isDockCollapsed,
  isDockOpen,
  isInCourse,
  loadingScenario,
  openDialog,
  pendingEdits,
  runSpec,
  sandbox,
} from './state.ts'
import { currentUrl } from './url-state.ts'

/** Undefined in a saved page, which may be opened where the documentation is not installed. */
export const guideUrl = document.querySelector<HTMLLinkElement>('link[rel=help]')?.href

const isCopied = signal(false)

/** Copies a link to the current view to the clipboard, or says why no link has what the page shows. */
export async function copyLink(): Promise<void> {
  if (hasOwnFiles.value || Object.keys(pendingEdits.value).length > 0) {
    isLinkRefused.value = true
    openDialog.value = 'save'
    return
  }
  isCopied.value = await copyText(currentUrl())
  setTimeout(() => (isCopied.value = false), 1600)
}

function toggleDock(): void {
  isDockOpen.value = false
  dockChoice.value = isDockCollapsed.value ? 'shown' : 'hidden'
}

/** Shows the scenario title, a chip for each change that the user made, and the run's actions. */
export function Header() {
  const { seed, steps } = runSpec.value
  const loading = loadingScenario.value
  // The sandbox panel already lists the history, so a sandbox gets an undo chip only for its last
  // step.
  const isSandbox = sandbox.value !== undefined
  const lesson = findLessonNumber(loading ?? builtInName.value)
  const isTyped = (step: AddedStep) =>
    isCommand(step) && currentRun.value.reason === null && describeChip(step).at !== undefined
  const typed = isSandbox ? 0 : steps.filter(isTyped).length
  return (
    <header class="header">
      <span class="brand">etcdsim</span>
      <time class="clock">{formatTime(currentFrame.value.t)}</time>
      <ReportLink />
      <h1 class="title">
        <button
          type="button"
          aria-haspopup="dialog"
          onClick={() => (openDialog.value = 'scenarios')}
        >
          <small>
            {lesson === undefined ? 'Lessons' : `Lessons (${lesson} of ${COURSE.length})`}
          </small>
          <span>
            {loading === null ? currentRun.value.title : (findScenario(loading)?.title ?? loading)}
          </span>
        </button>
      </h1>
      <Verdict />
      {/* If the chips overflow, scroll to the most recent one. */}
      <div class="chips" ref={(chips) => chips?.scrollTo(9999, 0)}>
        {seed !== undefined && (
          <Chip label={`seed ${seed}`} isShort onUndo={() => rerunWithSeed()} />
        )}
        {steps.map(
          (step, position) =>
            (isSandbox ? position === steps.length - 1 : !isTyped(step)) && (
              <Chip
                key={JSON.stringify(step)}
                {...describeChip(step)}
                onUndo={() => undoStep(position)}
              />
            ),
        )}
        {typed > 0 && (
          <Chip
            label={typed === 1 ? '1 command' : `${typed} commands`}
            isShort
            onUndo={() => undoCommands(isTyped)}
          />
        )}
        {viewpoint.value !== null && (
          <Chip label={`viewing as ${viewpoint.value.name}`} isShort onUndo={leaveViewpoint} />
        )}
      </div>
      <span class="right">
        <Actions help="?" />
        <button
          type="button"
          class="collapse"
          aria-label={isDockCollapsed.value ? undefined : 'Side panel'}
          title="Show or hide the side panel"
          aria-expanded={!isDockCollapsed.value}
          onClick={toggleDock}
        >
          {isDockCollapsed.value ? '« Side panel' : '»'}
        </button>
      </span>
      <button
        type="button"
        class="menu"
        aria-label="More"
        aria-haspopup="dialog"
        onClick={() => (openDialog.value = 'more')}
      >
        ⋯
      </button>
    </header>
  )
}

/** A lesson's what-if has the label of its button, because its step may use aliases and triggers. */
function describeChip(step: AddedStep): Pick<ChipProps, 'label' | 'at'> {
  const offered = baselineRun.value?.playback.stops.flatMap(({ whatIfs }) => whatIfs)
  const label = offered?.find((one) => isSameJson(one.do, step))?.label
  return label === undefined ? { label: formatStep(step), at: timeOf(step) } : { label }
}

interface ChipProps {
  readonly label: string
  /** Time at which the fault was injected. */
  readonly at?: number
  /** Whether the label is short enough never to need truncation. */
  readonly isShort?: boolean
  readonly onUndo: () => void
}

/** Shows one change to the run or the view. Clicking the chip undoes the change. */
function Chip({ label, at, isShort, onUndo }: ChipProps) {
  const text = at === undefined ? label : `${label} at ${formatTime(at)}`
  return (
    <button
      type="button"
      class={isShort ? 'chip short' : 'chip'}
      title={label}
      aria-label={`Undo: ${text}`}
      onClick={onUndo}
    >
      <span>{text}</span>
      <span aria-hidden="true">✕</span>
    </button>
  )
}

/** Actions on the whole run. They appear in the header, or in the More dialog on phones. */
function Actions({ help }: { help: string }) {
  const { etcdVersion, versions } = currentRun.value
  const counterpart = findScenario(findVersionCounterpart(builtInName.value))
  const openCounterpart = (name: string): void => {
    openDialog.value = null
    void switchScenario(name)
  }
  return (
    <>
      {versions.length === 0 ? (
        <span>etcd {etcdVersion}</span>
      ) : (
        <select
          aria-label="etcd version"
          value={etcdVersion}
          onChange={({ currentTarget }) =>
            void switchVersion(parseEtcdVersion(currentTarget.value) ?? etcdVersion).then(
              showInitialView,
            )
          }
        >
          {[...new Set([...versions, etcdVersion])].map((version) => (
            <option key={version} value={version}>
              etcd {version}
            </option>
          ))}
        </select>
      )}
      {counterpart !== undefined && !isInCourse.value && (
        <button
          type="button"
          title={`Opens another scenario: ${counterpart.title}`}
          onClick={() => openCounterpart(counterpart.name)}
        >
          Open {counterpart.etcdVersion} variant
        </button>
      )}
      <button type="button" onClick={() => void copyLink()}>
        {isCopied.value ? 'Copied' : 'Copy link'}
      </button>
      <button type="button" aria-haspopup="dialog" onClick={() => (openDialog.value = 'save')}>
        Save
      </button>
      {guideUrl === undefined ? (
        <button type="button" aria-haspopup="dialog" onClick={() => (openDialog.value = 'help')}>
          Docs
        </button>
      ) : (
        <a href={guideUrl} target="_blank" rel="noopener">
          Docs
        </a>
      )}
      <button type="button" aria-label="Help" onClick={() => (openDialog.value = 'help')}>
        {help}
      </button>
    </>
  )
}

const NAMES = {
  scenarios: 'Scenarios',
  save: 'Save',
  help: 'Help',
  more: 'More',
  inspector: 'Inspector',
} as const

export function Dialogs() {
  const element = useRef<HTMLDialogElement>(null)
  const shown = openDialog.value
  useEffect(() => {
    if (shown === null) element.current?.close()
    else if (element.current?.open === false) element.current.showModal()
    element.current?.querySelector<HTMLElement>('[type=search]')?.focus()
  }, [shown])
  return (
    <dialog
      ref={element}
      aria-label={shown === null ? '' : NAMES[shown]}
      onClose={() => (openDialog.value = null)}
    >
      <button type="button" class="close" onClick={() => (openDialog.value = null)}>
        Close
      </button>
      {shown === 'scenarios' && <ScenarioMenu />}
      {shown === 'inspector' && <Inspector />}
      {shown === 'save' && <ExportDialog />}
      {shown === 'help' && <Help />}
      {shown === 'more' && (
        <div class="actions">
          <Actions help="Help" />
        </div>
      )}
    </dialog>
  )
}

const KEYS: readonly (readonly [string, string])[] = [
  ['→  ←', 'next step, previous step'],
  ['PgDn  PgUp', 'the same, for a presentation remote'],
  ['.  ,', 'next frame, previous frame'],
  ['Space', 'play, pause'],
  ['Home  End', 'first frame, last frame'],
  ['1 to 9', "answer a question, or show a machine's journal"],
  ['B  Esc', 'open, close the fault menu'],
  ['V', 'switch between the cluster view and the Raft view'],
  ['M', 'inspect the Raft messages in flight'],
  ['/', 'search the scenarios'],
  ['L', 'view as the selected machine'],
  ['Y', 'copy a link to this view'],
  ['?', 'show this help'],
]

const LEGEND: readonly (readonly [string, string])[] = [
  ['off', 'powered off or booting'],
  ['running', 'running, but not a cluster member'],
  ['candidate', 'candidate or pre-candidate'],
  ['follower', 'follower'],
  ['leader', 'leader'],
]

function Help() {
  return (
    <>
      <h2>Documentation</h2>
      <p>
        The guide to this page is <span class="code">{GUIDE_PATH}</span>, in{' '}
        <span class="code">node_modules/etcdsim</span> or in a checkout of etcdsim.
      </p>
      <h2>Legend</h2>
      <ul class="legend">
        {LEGEND.map(([state, description]) => (
          <li key={state}>
            <svg width="40" height="40" class={`machine ${state}`} aria-hidden="true">
              <rect class="box" x="4" y="4" width="32" height="32" rx="8" />
            </svg>
            {description}
          </li>
        ))}
      </ul>
      <p>
        The ring around a machine is its election timer. The colour of a log entry is its term, and
        a tick says that its member knows it to be committed.
      </p>
      <h2>Keyboard shortcuts</h2>
      <dl>
        {KEYS.map(([key, description]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>{description}</dd>
          </div>
        ))}
      </dl>
    </>
  )
}
