import { computed } from '@preact/signals'
import type { Picture } from '../../analysis/render/playback/frames.ts'
import { cutBetween } from '../../analysis/render/playback/partitions.ts'
import type { Actor } from '../../analysis/render/playback/scene.ts'
import type { PlaybackViolation } from '../../analysis/render/playback/violations.ts'
import { ListSheet } from './dock/registry-card.tsx'
import { actionOf } from './fault.ts'
import { NOTE_CELL, PHONE, planStage, roundPath, type StagePlan, tipPath, wayOf } from './layout.ts'
import { lens, seen } from './machine-view.ts'
import { Message } from './message.tsx'
import { type Size, useSize } from './size.ts'
import { violations, chosen, playback, focus, picture, preview, reel, sayVotes, tab } from './state.ts'

/** The picture: the list, the machines, and who speaks to whom. */
export function Stage() {
  const [element, size] = useSize<HTMLDivElement>()
  return (
    <div class="stage" ref={element}>
      {size.value !== null && <Scene {...size.value} />}
    </div>
  )
}

/** The most rows that the list ever has. */
const rows = computed(
  () => new Set(playback.value.pictures.flatMap(({ list }) => Object.keys(list))).size,
)

function Scene({ width, height }: Size) {
  const { machines, service } = reel.value
  const names = machines.map(({ name }) => name)
  const plan = planStage({ width, height, machines: names, rows: rows.value || null })
  const shown = seen.value
  // A machine cannot see that a rule is broken.
  const violation = lens.value === null ? violations.value.at(-1) : undefined
  return (
    <svg width={width} height={height} role="group" aria-label={sayScene(shown)}>
      <defs>
        <pattern
          id="hatch"
          width="8"
          height="8"
          patternUnits="userSpaceOnUse"
          patternTransform="rotate(45)"
        >
          <path class="hatch" d="M0 0V8" />
        </pattern>
      </defs>
      {plan.sheet !== null && (
        <ListSheet sheet={plan.sheet} list={shown.list} t={shown.t} service={service ?? ''} />
      )}
      {islandsShown(shown, names).map((group) => (
        <Island key={group.join()} plan={plan} group={group} />
      ))}
      {severedLinks(shown, names).map((link) => (
        <Severed key={`${link.from} ${link.to}`} plan={plan} link={link} />
      ))}
      {violation !== undefined && <Bracket plan={plan} violation={violation} />}
      {machines.map(({ name, ip }) => (
        <Machine key={name} plan={plan} name={name} ip={ip} violation={violation} />
      ))}
      {shown.talk !== null && <Message key={shown.seq} plan={plan} talk={shown.talk} />}
    </svg>
  )
}

const sayScene = ({ actors }: Picture): string =>
  Object.entries(actors)
    .map(([name, { word }]) => `${name}: ${word}`)
    .join(', ')

/** What is cut off, and what would be if the fault were chosen that is pointed at. */
function islandsShown({ islands }: Picture, names: readonly string[]): Picture['islands'] {
  const fault = preview.value
  if (fault === null || fault === undefined) return islands
  const does = actionOf({ ...fault, at: 0 }, names)
  if (fault.does === 'heal') return []
  return does?.kind === 'partition' && does.groups[0] ? [...islands, does.groups[0]] : islands
}

/** A link that is cut; with an arrow when only this way. */
interface SeveredLink {
  readonly from: string
  readonly to: string
  readonly isOneWay: boolean
}

/** Cut links within a group: on both sides of a shore everybody expects them. */
function severedLinks({ cuts, islands }: Picture, names: readonly string[]) {
  const links: SeveredLink[] = []
  if (cuts.length === 0) return links
  const islandOf = (name: string): number => islands.findIndex((group) => group.includes(name))
  for (const from of names) {
    for (const to of names) {
      if (islandOf(from) !== islandOf(to) || !cutBetween(cuts, from, to)) continue
      const isOneWay = !cutBetween(cuts, to, from)
      if (isOneWay || from < to) links.push({ from, to, isOneWay })
    }
  }
  return links
}

function Severed({ plan, link }: { plan: StagePlan; link: SeveredLink }) {
  const way = wayOf(plan, link, false)
  if (way === undefined) return null
  const { x, y } = way.label
  return (
    <g>
      <path class="severed" d={roundPath(way.points, 20)} />
      {link.isOneWay && <path class="tip" d={tipPath(way.points)} />}
      <path class="lost" d={`M${x - 5} ${y - 5}l10 10m0 -10l-10 10`} />
    </g>
  )
}

function Island({ plan, group }: { plan: StagePlan; group: readonly string[] }) {
  const places = group.flatMap((name) => plan.at.get(name) ?? [])
  const { box, hasWords, foot, sheet } = plan
  const around = hasWords ? Math.min(40, (plan.cell - box) / 2 - 2) : 8
  const isOneLine = hasWords && places.length > 0
  const xs = places.map(({ x }) => x)
  const [left, right] = [Math.min(...xs) - box / 2 - around, Math.max(...xs) + box / 2 + around]
  const y = places[0]?.y ?? 0
  const boxes = isOneLine
    ? [{ x: left, y: y - box / 2 - 24, width: right - left, height: box / 2 + foot + 36 }]
    : places.map((at) => {
        const side = box + around * 2
        return { x: at.x - side / 2, y: at.y - side / 2, width: side, height: side }
      })
  const votes = sayVotes(group)
  return (
    <g>
      {boxes.map((rect) => (
        <rect key={`${rect.x} ${rect.y}`} class="island" rx={isOneLine ? 24 : 16} {...rect} />
      ))}
      {isOneLine && sheet === null && (
        <text class="quiet small" x={(left + right) / 2} y={y + foot + 38}>
          {votes === '' ? 'cut off' : `cut off: ${votes}`}
        </text>
      )}
    </g>
  )
}

function Bracket({ plan, violation }: { plan: StagePlan; violation: PlaybackViolation }) {
  const places = violation.machines.flatMap((name) => plan.at.get(name) ?? [])
  const xs = places.map(({ x }) => x)
  const [left, right] = [Math.min(...xs), Math.max(...xs)]
  const [first] = places
  if (first === undefined) return null
  const y = Math.min(...places.map((place) => place.y)) - plan.box / 2 - 10
  const high = plan.sheet === null ? 62 : 24
  const r = Math.min(12, (right - left) / 2)
  const letter = plan.width < 700 ? 9 : 12
  const reach = (violation.short.length * letter) / 2 + 8
  const middle = Math.max(reach, Math.min(plan.width - reach, (left + right) / 2))
  const path = `M${left} ${y}V${y - high + r}a${r} ${r} 0 0 1 ${r} ${-r}H${right - r}a${r} ${r} 0 0 1 ${r} ${r}V${y}`
  return (
    <g class="breach">
      {right > left && <path class="claim" d={path} pathLength="1" />}
      <text class="fault big aside" x={middle} y={y - high - 16}>
        {violation.short}
      </text>
    </g>
  )
}

/** The least that a finger can hit, in pixels. */
const TOUCH = 44

interface MachineProps {
  readonly plan: StagePlan
  readonly name: string
  readonly ip: string
  readonly violation: PlaybackViolation | undefined
}

function Machine({ plan, name, ip, violation }: MachineProps) {
  const actor = shownActor(name)
  const place = plan.at.get(name)
  if (actor === undefined || place === undefined) return null
  const { box, hasWords } = plan
  const half = box / 2
  const isGuilty =
    playback.value.hasTerms && actor.mark === 'leader' && violation?.machines.includes(name) === true
  const note = noteOf(name, ip, actor)
  const choose = (): void => {
    chosen.value = name
    tab.value = 'journal'
  }
  return (
    <g
      class={`machine ${actor.mark}`}
      transform={`translate(${place.x} ${place.y})`}
      data-testid={name}
      role="button"
      tabindex={hasWords || focus.value === name ? 0 : -1}
      aria-label={`${name}, ${actor.word}, ${note}`}
      aria-pressed={focus.value === name}
      onClick={choose}
      onKeyDown={(event) => {
        if (event.key === 'Enter') choose()
        else if (!hasWords) goAmong(event)
      }}
    >
      <Mark plan={plan} name={name} />
      {hasWords && (
        <text class={plan.cell < NOTE_CELL ? 'role tiny' : 'role'} y={half + 28}>
          {shortened(actor.word, plan.cell, plan.cell < NOTE_CELL ? 6.8 : 8)}
        </text>
      )}
      {hasWords && plan.cell >= NOTE_CELL && (
        <text class={`${isGuilty ? 'fault' : 'quiet'} small`} y={half + 50}>
          {note}
        </text>
      )}
    </g>
  )
}

/** Among many machines the arrows lead from one to the next: nobody wants to press Tab a hundred times. */
function goAmong(event: KeyboardEvent): void {
  const { key, currentTarget } = event
  const isArrow = key === 'ArrowRight' || key === 'ArrowLeft'
  if (!isArrow || !(currentTarget instanceof Element)) return
  event.stopPropagation()
  const { nextElementSibling, previousElementSibling } = currentTarget
  const next = key === 'ArrowRight' ? nextElementSibling : previousElementSibling
  if (next instanceof SVGElement) next.focus()
}

function Mark({ plan: { box, cell, width }, name }: Pick<MachineProps, 'plan' | 'name'>) {
  const [half, reach] = [box / 2, TOUCH / 2]
  const size = box > 60 ? '' : box > 40 ? ' little' : ' little tiny'
  return (
    <>
      {box < TOUCH && cell >= TOUCH && width < PHONE && (
        <rect x={-reach} y={-reach} width={TOUCH} height={TOUCH} fill="transparent" />
      )}
      <rect class="box" x={-half} y={-half} width={box} height={box} rx={box > 60 ? 20 : box / 4} />
      <text class={`name${size}`} y={box > 60 ? 9 : 5}>
        {name}
      </text>
    </>
  )
}

/** A machine as it is, or as it would be after the fault that is pointed at. */
function shownActor(name: string): Actor | undefined {
  const actor = seen.value.actors[name]
  const fault = preview.value
  if (fault?.who !== name || fault.does !== 'off') return actor
  return { mark: 'off', word: 'no power', term: null }
}

/** As many words as there is room for. */
function shortened(text: string, room: number, letter: number): string {
  const words = text.split(' ')
  while (words.length > 1 && words.join(' ').length * letter > room) words.pop()
  return words.join(' ')
}

function noteOf(name: string, ip: string, { word, term }: Actor): string {
  const { t } = picture.value
  const boot = playback.value.boots[name]?.find((at) => at >= t)
  if (word === 'off' && boot !== undefined) return `boots at ${sayAbout(boot)}`
  // Whether others have another term, a machine cannot see.
  const hasTerms = playback.value.hasTerms || lens.value !== null
  return hasTerms && term !== null ? `term ${term}` : ip
}

function sayAbout(t: number): string {
  const seconds = Math.round(t / 1e6)
  if (seconds < 600) return `${seconds} s`
  return seconds < 86_400
    ? `${Math.round(seconds / 60)} min`
    : `day ${Math.floor(seconds / 86_400)}`
}
