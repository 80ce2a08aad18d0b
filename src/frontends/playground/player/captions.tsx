import { findNextScenario } from '../../../harness/scenario/lessons.ts'
import { formatStep, isCommand } from '../added-step.ts'
import { FailureCaption } from '../report/failure-view.tsx'
import { currentFailure } from '../report/failures.ts'
import { ViewAsOffer } from '../stage/view-as.tsx'
import {
  activeTab,
  currentFrame,
  currentRun,
  cursor,
  defaultRunSpec,
  faultPreview,
  focusedMachine,
  formatTime,
  isBusy,
  isDockOpen,
  loadingScenario,
  openDialog,
  playback,
  runSpec,
  stepIndex,
} from '../state.ts'
import { suggestFaults } from './fault-menu.ts'
import { injectFault, load, nextStep, previousStep } from './player.ts'
import { formatQuizResult, isQuizPending, type Quiz, quiz } from './quiz.ts'
import { Transport } from './transport.tsx'

/** Shows the current caption and the playback controls, or the fault menu while it is open. */
export function CaptionBar() {
  const isChoosingFault = faultPreview.value !== undefined
  return (
    <section
      class={isChoosingFault ? 'caption-bar choosing-fault' : 'caption-bar'}
      aria-label="Narration"
    >
      {isChoosingFault ? <FaultMenu /> : <Caption />}
      <div class="controls">
        {isChoosingFault ? (
          <button type="button" class="inject" onClick={closeFaultMenu}>
            Cancel
          </button>
        ) : (
          <PlaybackControls />
        )}
      </div>
    </section>
  )
}

function PlaybackControls() {
  const isOver = loadingScenario.value === null && cursor.value === playback.value.frames.length - 1
  const following = findNextScenario(runSpec.value.scenarioName)
  const openNextScenario = (): void => {
    if (following === undefined) openDialog.value = 'scenarios'
    else void load(defaultRunSpec(following))
  }
  return (
    <>
      <button
        type="button"
        class="inject"
        hidden={!currentRun.value.canRerun}
        onClick={openFaultMenu}
      >
        Inject a fault
      </button>
      <button
        type="button"
        class="back"
        aria-label="Previous step"
        disabled={cursor.value === 0}
        onClick={previousStep}
      >
        ←
      </button>
      {isOver ? (
        <button type="button" class="next" onClick={openNextScenario}>
          {following === undefined ? 'All scenarios' : 'Next scenario'} <span class="key">→</span>
        </button>
      ) : (
        <button type="button" class="next" onClick={nextStep}>
          Next step <span class="key">→</span>
        </button>
      )}
      <Transport />
    </>
  )
}

export function openFaultMenu(): void {
  if (currentRun.value.canRerun) faultPreview.value = null
}

export function closeFaultMenu(): void {
  faultPreview.value = undefined
  if (activeTab.value === 'network') activeTab.value = 'journal'
}

/** Opens the Network tab, which offers every fault. On narrow windows the dock starts closed. */
function showAllFaults(): void {
  activeTab.value = 'network'
  isDockOpen.value = true
}

function Caption() {
  if (loadingScenario.value !== null) {
    return <CaptionText text={`Simulating ${loadingScenario.value} …`} note="" />
  }
  const { title, description, takeaway, isTruncated } = currentRun.value
  const stop = playback.value.stops[stepIndex.value]
  const isOver = cursor.value === playback.value.frames.length - 1
  const failure = currentFailure.value
  if (failure !== undefined && !isQuizPending.value) return <FailureCaption failure={failure} />
  // The first frame shows the scenario's description.
  if (stop === undefined || (cursor.value === 0 && description !== '')) {
    return <CaptionText text={description === '' ? title : description} note="" />
  }
  const { text: caption, note, clauses } = stop
  const clause = clauses.findLast(({ seq }) => seq <= currentFrame.value.seq)?.text
  const isUnmodified = runSpec.value.steps.every(isCommand)
  const question = quiz.value
  if (question !== null && isQuizPending.value)
    return <QuizPrompt caption={caption} quiz={question} />
  const showsQuizResult = question !== null && (isOver || question.step === stepIndex.value)
  const end = isTruncated
    ? `Playback stops at ${formatTime(currentFrame.value.t)} because the run has too many events.`
    : isUnmodified && takeaway
  const last = (showsQuizResult && formatQuizResult(question, isOver)) || (isOver && end) || ''
  const actualNote = note && `Actual behaviour: ${note}`
  return (
    <CaptionText text={caption} clause={clause} note={last || actualNote} isLast={last !== ''} />
  )
}

/** Asks the quiz question in place of the caption. The user may continue without answering. */
function QuizPrompt({ caption, quiz: question }: { caption: string; quiz: Quiz }) {
  return (
    <div>
      <p class="caption" data-testid="caption" tabIndex={-1}>
        {caption} Who becomes leader?
      </p>
      <p class="faults">
        {question.choices.map((prediction) => (
          <button
            type="button"
            key={prediction}
            onClick={() => (quiz.value = { ...question, prediction })}
          >
            {prediction}
          </button>
        ))}
        <button type="button" class="more" onClick={() => (quiz.value = null)}>
          Skip
        </button>
      </p>
    </div>
  )
}

interface CaptionTextProps {
  readonly text: string
  /** The part of `text` that describes the current frame. It is highlighted. */
  readonly clause?: string | undefined
  readonly note: string
  /** Whether the note stays visible in small windows. */
  readonly isLast?: boolean
}

function CaptionText({ text, clause, note, isLast }: CaptionTextProps) {
  const [before = '', after = ''] = clause === undefined ? [text] : splitAt(text, clause)
  // The highlight is wider than its text, and would hide punctuation that it did not include.
  const [punctuation = ''] = /^\S*/.exec(after) ?? []
  const size = text.length > 160 ? 'caption longest' : text.length > 90 ? 'caption long' : 'caption'
  return (
    <div aria-live="polite">
      <p class={size} data-testid="caption">
        {before}
        {clause !== undefined && <mark key={clause}>{clause + punctuation}</mark>}
        {after.slice(punctuation.length)}
      </p>
      {note !== '' && <p class={isLast ? 'note last' : 'note'}>{note}</p>}
      <ViewAsOffer />
    </div>
  )
}

function splitAt(text: string, part: string): readonly [string, string] {
  const begin = text.indexOf(part)
  return begin < 0 ? [text, ''] : [text.slice(0, begin), text.slice(begin + part.length)]
}

function FaultMenu() {
  const choices = suggestFaults(currentRun.value, {
    ...currentFrame.value,
    focus: focusedMachine.value,
  })
  return (
    <div>
      <p class="caption" tabIndex={-1}>
        {isBusy.value ? 'Running …' : 'Choose a fault to inject.'}
      </p>
      <p class="faults">
        {choices.map((choice) => (
          <button
            type="button"
            key={formatStep(choice)}
            disabled={isBusy.value}
            onPointerEnter={() => (faultPreview.value = choice)}
            onFocus={() => (faultPreview.value = choice)}
            onPointerLeave={() => (faultPreview.value = faultPreview.value && null)}
            onClick={() => void injectFault(choice)}
          >
            {formatStep(choice)}
          </button>
        ))}
        <button type="button" class="more" onClick={showAllFaults}>
          More faults
        </button>
      </p>
    </div>
  )
}
