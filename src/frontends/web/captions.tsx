import { storyAfter } from '../../harness/scenario/lessons.ts'
import { sayFault } from './fault.ts'
import { choicesAt } from './fault-menu.ts'
import { sheet } from './header.tsx'
import { back, breakNow, load, next } from './player.ts'
import { type Guess as GuessAsked, guess, isAsked, sayGuess } from './quiz.ts'
import {
  ask,
  asTold,
  cursor,
  playback,
  focus,
  here,
  isBusy,
  isDockOpen,
  picture,
  preview,
  reel,
  formatTime,
  tab,
} from './state.ts'

/** The subtitle of the film and the way on, or the question what should break. */
export function Story() {
  const isBreaking = preview.value !== undefined
  return (
    <section class={isBreaking ? 'story breaking' : 'story'} aria-label="Story">
      {isBreaking ? <Break /> : <Say />}
      <div class="go">
        {isBreaking ? (
          <button type="button" class="break" onClick={stopBreaking}>
            Cancel
          </button>
        ) : (
          <Steps />
        )}
      </div>
    </section>
  )
}

function Steps() {
  const isOver = cursor.value === playback.value.pictures.length - 1
  const after = storyAfter(ask.value.story)
  const goOn = (): void => {
    if (after === undefined) sheet.value = 'stories'
    else void load(asTold(after))
  }
  return (
    <>
      <button type="button" class="break" onClick={askWhatBreaks}>
        Break something
      </button>
      <button
        type="button"
        class="back"
        aria-label="Back"
        disabled={cursor.value === 0}
        onClick={back}
      >
        ←
      </button>
      {isOver ? (
        <button type="button" class="next" onClick={goOn}>
          {after === undefined ? 'All stories' : 'Next story'} <span class="key">→</span>
        </button>
      ) : (
        <button type="button" class="next" onClick={next}>
          Next step <span class="key">→</span>
        </button>
      )}
    </>
  )
}

/** Asks what should break, in the sentence's place. */
export function askWhatBreaks(): void {
  preview.value = null
}

/** Goes back to the story as it was. */
export function stopBreaking(): void {
  preview.value = undefined
  if (tab.value === 'reach') tab.value = 'journal'
}

/** Everything that can be broken stands in the dock, which narrow windows keep closed. */
function showAll(): void {
  tab.value = 'reach'
  isDockOpen.value = true
}

function Say() {
  const { title, why, remember, isCut } = reel.value
  const stop = playback.value.stops[here.value]
  const isOver = cursor.value === playback.value.pictures.length - 1
  // Before anything has happened: what it is all about.
  if (stop === undefined || (cursor.value === 0 && why !== '')) {
    return <Sentence text={why === '' ? title : why} note="" />
  }
  const { say, note, clauses } = stop
  const clause = clauses.findLast(({ seq }) => seq <= picture.value.seq)?.text
  const isTold = ask.value.faults.every(({ does }) => does === 'type')
  const asked = guess.value
  if (asked !== null && isAsked.value) return <Guess say={say} guess={asked} />
  const isGuessed = asked !== null && (isOver || asked.step === here.value)
  const end = isCut
    ? `So much happens that the film ends here, at ${formatTime(picture.value.t)}.`
    : isTold && remember
  const last = (isGuessed && sayGuess(asked, isOver)) || (isOver && end) || ''
  const more = note && `In reality: ${note}`
  return <Sentence text={say} clause={clause} note={last || more} isLast={last !== ''} />
}

/** A question about what will come, in the sentence's place; going on without an answer is fine. */
function Guess({ say, guess: asked }: { say: string; guess: GuessAsked }) {
  return (
    <div>
      <p class="say" data-testid="say" tabIndex={-1}>
        {say} Who will lead then?
      </p>
      <p class="faults">
        {asked.answers.map((said) => (
          <button type="button" key={said} onClick={() => (guess.value = { ...asked, said })}>
            {said}
          </button>
        ))}
        <button type="button" class="more" onClick={() => (guess.value = null)}>
          skip
        </button>
      </p>
    </div>
  )
}

interface SentenceProps {
  readonly text: string
  /** What happens now, as it stands in the text. */
  readonly clause?: string | undefined
  readonly note: string
  /** True: the note is seen in small windows, too. */
  readonly isLast?: boolean
}

function Sentence({ text, clause, note, isLast }: SentenceProps) {
  const [before = '', after = ''] = clause === undefined ? [text] : splitAt(text, clause)
  const size = text.length > 160 ? 'say longest' : text.length > 90 ? 'say long' : 'say'
  return (
    <div aria-live="polite">
      <p class={size} data-testid="say">
        {before}
        {clause !== undefined && <mark key={clause}>{clause}</mark>}
        {after}
      </p>
      {note !== '' && <p class={isLast ? 'note last' : 'note'}>{note}</p>}
    </div>
  )
}

function splitAt(text: string, part: string): readonly [string, string] {
  const begin = text.indexOf(part)
  return begin < 0 ? [text, ''] : [text.slice(0, begin), text.slice(begin + part.length)]
}

function Break() {
  const choices = choicesAt(reel.value, { ...picture.value, focus: focus.value })
  return (
    <div>
      <p class="say" tabIndex={-1}>
        {isBusy.value ? 'One moment …' : 'What should break now?'}
      </p>
      <p class="faults">
        {choices.map((choice) => (
          <button
            type="button"
            key={sayFault(choice)}
            disabled={isBusy.value}
            onPointerEnter={() => (preview.value = choice)}
            onFocus={() => (preview.value = choice)}
            onPointerLeave={() => (preview.value = preview.value && null)}
            onClick={() => void breakNow(choice)}
          >
            {sayFault(choice)}
          </button>
        ))}
        <button type="button" class="more" onClick={showAll}>
          more
        </button>
      </p>
    </div>
  )
}
