import { computed } from '@preact/signals'
import type { Frame } from '../../../analysis/render/playback/frames.ts'
import type { PlaybackViolation } from '../../../analysis/render/playback/violations.ts'
import { RegistryCard } from '../dock/registry-card.tsx'
import type { PlaygroundRun } from '../play.ts'
import { type Size, useSize } from '../size.ts'
import {
  banner,
  currentFrame,
  currentRun,
  formatQuorum,
  loadingScenario,
  playback,
} from '../state.ts'
import {
  arrowheadPath,
  layoutStage,
  MIN_CELL_FOR_NOTE,
  PHONE_WIDTH,
  roundedPath,
  routeMessage,
  type StageInput,
  type StageLayout,
} from './layout.ts'
import { LeaseLine } from './leases.tsx'
import { shownMachines, viewpoint } from './machine-view.ts'
import { Message } from './message.tsx'
import { Picture } from './picture/picture.tsx'
import { RaftStage } from './raft/raft-stage.tsx'
import { pictureStep, stageView } from './raft/state.ts'
import {
  type BlockedLink,
  describeFrame,
  findAbsence,
  findBlockedLinks,
  formatMachineNote,
  HatchPattern,
  isolatedGroupsWithPreview,
  MachineBox,
  MachineButton,
  participantWithPreview,
  RegistryButton,
} from './stage-parts.tsx'

/** Draws the current frame as the picture of its step, or else in the cluster view or the Raft view. */
export function Stage() {
  const [element, size] = useSize<HTMLDivElement>()
  const View = stageView.value === 'raft' ? RaftStage : ClusterStage
  const step = pictureStep.value
  return (
    <div class="stage" ref={element}>
      {loadingScenario.value !== null ? (
        <p class="quiet" role="status">
          Simulating {loadingScenario.value} …
        </p>
      ) : (
        size.value && (step ? <Picture {...size.value} step={step} /> : <View {...size.value} />)
      )}
    </div>
  )
}

/** Number of distinct registry entries over the whole run. */
const rows = computed(
  () => new Set(playback.value.frames.flatMap(({ registry }) => Object.keys(registry))).size,
)

function ClusterStage(size: Size) {
  const frame = currentFrame.value
  // The size of the registry must not reveal entries that the viewpoint machine has yet to read.
  const count =
    viewpoint.value === null
      ? rows.value
      : rows.value && Math.max(5, Object.keys(frame.registry).length)
  return (
    <ClusterPicture
      {...size}
      frame={frame}
      machines={shownMachines.value}
      service={currentRun.value.service}
      rows={count || null}
      clusterSize={viewpoint.value === null ? currentRun.value.clusterSize : null}
    />
  )
}

interface ClusterPictureProps
  extends Size,
    Pick<PlaygroundRun, 'machines' | 'service'>,
    Pick<StageInput, 'rows'> {
  readonly frame: Frame
  readonly clusterSize?: string | null
  /** The members of each cluster of a split-brain, which are outlined. Default: none. */
  readonly clusters?: readonly (readonly string[])[]
  /** True if the frame is not the current one of the playback. Its machines are then not buttons. */
  readonly isStill?: boolean
}

/** Draws the discovery registry, the machines, partitions and the message of a frame. */
export function ClusterPicture(props: ClusterPictureProps) {
  const { width, height, frame: shown, machines, service, isStill = false } = props
  const names = machines.map(({ name }) => name)
  const layout = layoutStage({ width, height, machines: names, rows: props.rows })
  const violation = isStill ? undefined : banner.value
  return (
    <svg width={width} height={height} role="group" aria-label={describeFrame(shown)}>
      <HatchPattern />
      {layout.card !== null && (
        <RegistryButton>
          <RegistryCard
            card={layout.card}
            registry={shown.registry}
            t={shown.t}
            service={service ?? ''}
            state={shown.service}
            size={props.clusterSize ?? null}
          />
        </RegistryButton>
      )}
      {isolatedGroupsWithPreview(shown).map((group) => (
        <Outline
          key={group.join()}
          layout={layout}
          group={group}
          look="partition"
          label={['partitioned', !isStill && formatQuorum(group)].filter(Boolean).join(': ')}
        />
      ))}
      {props.clusters?.map((group, index) => (
        <Outline
          key={group.join()}
          layout={layout}
          group={group}
          look="bracket"
          label={`cluster ${index + 1}`}
        />
      ))}
      {findBlockedLinks(shown, names).map((link) => (
        <BlockedLinkLine key={`${link.from} ${link.to}`} layout={layout} link={link} />
      ))}
      {!isStill && banner.value && <Banner layout={layout} {...banner.value} />}
      {machines.map(({ name, ip }) => (
        <Machine
          key={name}
          layout={layout}
          name={name}
          ip={ip}
          violation={violation}
          still={isStill ? shown : undefined}
        />
      ))}
      {!isStill && viewpoint.value === null && <LeaseLine width={width} height={height} />}
      {shown.message !== null && (
        <Message key={shown.seq} layout={layout} message={shown.message} />
      )}
    </svg>
  )
}

function BlockedLinkLine({ layout, link }: { layout: StageLayout; link: BlockedLink }) {
  const route = routeMessage(layout, link, false)
  if (route === undefined) return null
  const { x, y } = route.label
  return (
    <g>
      <path class="blocked-link" d={roundedPath(route.points, 20)} />
      {link.isOneWay && <path class="tip" d={arrowheadPath(route.points)} />}
      <path class="lost" d={`M${x - 5} ${y - 5}l10 10m0 -10l-10 10`} />
    </g>
  )
}

interface OutlineProps {
  readonly layout: StageLayout
  readonly group: readonly string[]
  /** `bracket` is the red line of a violation. */
  readonly look: 'partition' | 'bracket'
  readonly label: string
}

function Outline({ layout, group, look, label }: OutlineProps) {
  const centres = group.flatMap((name) => layout.at.get(name) ?? [])
  const { box, hasLabels, foot, card } = layout
  const around = hasLabels ? Math.min(40, (layout.cell - box) / 2 - 2) : 8
  const isOneLine = hasLabels && centres.length > 0
  const xs = centres.map(({ x }) => x)
  const [left, right] = [Math.min(...xs) - box / 2 - around, Math.max(...xs) + box / 2 + around]
  const y = centres[0]?.y ?? 0
  const boxes = isOneLine
    ? [{ x: left, y: y - box / 2 - 24, width: right - left, height: box / 2 + foot + 36 }]
    : centres.map((at) => {
        const side = box + around * 2
        return { x: at.x - side / 2, y: at.y - side / 2, width: side, height: side }
      })
  return (
    <g>
      {boxes.map((rect) => (
        <rect key={`${rect.x} ${rect.y}`} class={look} rx={isOneLine ? 24 : 16} {...rect} />
      ))}
      {isOneLine && (card === null || look === 'bracket') && (
        <text
          class={look === 'bracket' ? 'fault' : 'quiet small'}
          x={(left + right) / 2}
          y={y + foot + 32}
        >
          {label}
        </text>
      )}
    </g>
  )
}

type BannerProps = Pick<PlaybackViolation, 'short' | 'machines'> & { readonly layout: StageLayout }

/** Draws a warning above the machines that it concerns. Without any, it concerns all of them. */
function Banner({ layout, short, machines }: BannerProps) {
  const names = machines.length > 0 ? machines : [...layout.at.keys()]
  const centres = names.flatMap((name) => layout.at.get(name) ?? [])
  const xs = centres.map(({ x }) => x)
  const [left, right] = [Math.min(...xs), Math.max(...xs)]
  const [first] = centres
  if (first === undefined) return null
  const y = Math.min(...centres.map((centre) => centre.y)) - layout.box / 2 - 10
  const high = layout.card === null ? 62 : 24
  const r = Math.min(12, (right - left) / 2)
  const charWidth = layout.width < 700 ? 9 : 12
  const reach = (short.length * charWidth) / 2 + 8
  const middle = Math.max(reach, Math.min(layout.width - reach, (left + right) / 2))
  const path = `M${left} ${y}V${y - high + r}a${r} ${r} 0 0 1 ${r} ${-r}H${right - r}a${r} ${r} 0 0 1 ${r} ${r}V${y}`
  return (
    <g class={banner.value?.look}>
      {right > left && machines.length > 0 && <path class="bracket" d={path} pathLength="1" />}
      <text class="fault big aside" x={middle} y={y - high - 16}>
        {short}
      </text>
    </g>
  )
}

/** Minimum touch target size, in pixels. */
const MIN_TOUCH_SIZE = 44

interface MachineProps {
  readonly layout: StageLayout
  readonly name: string
  readonly ip: string
  readonly violation: Pick<PlaybackViolation, 'machines'> | undefined
  /** The frame of a still picture. */
  readonly still: Frame | undefined
}

function Machine({ layout, name, ip, violation, still }: MachineProps) {
  const actor = still ? still.actors[name] : participantWithPreview(name)
  const centre = layout.at.get(name)
  if (actor === undefined || centre === undefined) return null
  const { box, hasLabels } = layout
  const [half, reach] = [box / 2, MIN_TOUCH_SIZE / 2]
  const isViolating =
    playback.value.hasTerms &&
    actor.state === 'leader' &&
    violation?.machines.includes(name) === true
  const note = still === undefined ? formatMachineNote(name, ip, actor) : ip
  const drawing = (
    <>
      {layout.cell >= MIN_TOUCH_SIZE && layout.width < PHONE_WIDTH && (
        <rect x={-reach} y={-reach} width={2 * reach} height={2 * reach} fill="transparent" />
      )}
      <MachineBox name={name} side={box} />
      {hasLabels && <Status layout={layout} status={actor.status} />}
      {hasLabels && layout.cell >= MIN_CELL_FOR_NOTE && (
        <text class={`${isViolating ? 'fault' : 'quiet'} small`} y={half + 50}>
          {note}
        </text>
      )}
    </>
  )
  return still === undefined ? (
    <MachineButton name={name} actor={actor} note={note} centre={centre} isCrowded={!hasLabels}>
      {drawing}
    </MachineButton>
  ) : (
    <g
      class={`machine ${actor.state} ${findAbsence(name, actor, still.t) ?? ''}`}
      transform={`translate(${centre.x} ${centre.y})`}
    >
      {drawing}
    </g>
  )
}

/** A narrow cell has no note, so its status takes two lines, condensed to stay clear of a border. */
function Status({ layout: { box, cell }, status }: { layout: StageLayout; status: string }) {
  if (cell >= MIN_CELL_FOR_NOTE) {
    return (
      <text class="role" y={box / 2 + 28}>
        {truncateWords(status, cell, 8)}
      </text>
    )
  }
  const room = cell - 14
  const first = truncateWords(status, room, 7)
  const lines = [first, truncateWords(status.slice(first.length + 1), cell, 7)]
  return (
    <text class="role tiny">
      {lines.filter(Boolean).map((line, at) => (
        <tspan
          key={line}
          x="0"
          y={box / 2 + 22 + at * 14}
          textLength={line.length * 7 > room ? room : undefined}
          lengthAdjust="spacingAndGlyphs"
        >
          {line}
        </tspan>
      ))}
    </text>
  )
}

/** Drops trailing words until the text fits in `room` pixels. */
function truncateWords(text: string, room: number, charWidth: number): string {
  const words = text.split(' ')
  while (words.length > 1 && words.join(' ').length * charWidth > room) words.pop()
  return words.join(' ')
}
