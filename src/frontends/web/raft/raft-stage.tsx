// The Raft view of the stage: one row per machine, with the members' logs side by side.
//
// `layout.ts` positions everything, and `state.ts` looks up the members and messages of the current
// frame. A row consists of `member.tsx` and `log.tsx`. `messages.tsx` draws what is in flight, and
// `inspector.tsx` shows and drops one message. `client-lane.tsx` is above the rows, and
// `footer.tsx`, with the stages of a membership change, is below them.

import { roundedPath } from '../layout.ts'
import type { Size } from '../size.ts'
import { describeFrame, findBlockedLinks, isolatedGroupsWithPreview } from '../stage-parts.tsx'
import { currentFrame, currentRun, playback } from '../state.ts'
import { ClientLane } from './client-lane.tsx'
import { Footer } from './footer.tsx'
import { chooseColumns, layoutRaft, type RaftLayout, routeBetweenRows } from './layout.ts'
import { Log, LogHeader } from './log.tsx'
import { Member } from './member.tsx'
import { Messages } from './messages.tsx'
import { members } from './state.ts'

export function RaftStage({ width, height }: Size) {
  const { machines } = currentRun.value
  const names = machines.map(({ name }) => name)
  const hasClients = (playback.value.raft?.operations.length ?? 0) > 0
  const layout = layoutRaft({ width, height, machines: names, hasClients })
  const frame = currentFrame.value
  const columns = chooseColumns([...members.value.values()], layout.columns)
  const groups = isolatedGroupsWithPreview(frame)
  return (
    <svg
      class={layout.isPhone ? 'raft narrow' : 'raft'}
      width={width}
      height={layout.height}
      role="group"
      aria-label={describeFrame(frame)}
    >
      <ClientLane layout={layout} />
      <LogHeader layout={layout} columns={columns} />
      <PartitionLines layout={layout} groups={groups} />
      {findBlockedLinks(frame, names).map(({ from, to }) => (
        <BlockedLink key={`${from} ${to}`} layout={layout} from={from} to={to} />
      ))}
      {machines.map(({ name, ip }) => (
        <g key={name} transform={`translate(0 ${layout.rows.get(name)})`}>
          <Member layout={layout} name={name} ip={ip} />
          <Log layout={layout} name={name} columns={columns} />
        </g>
      ))}
      <Messages layout={layout} />
      <Footer layout={layout} />
    </svg>
  )
}

interface PartitionProps {
  readonly layout: RaftLayout
  readonly groups: readonly (readonly string[])[]
}

/** Draws a line between adjacent rows that are on different sides of a partition. */
function PartitionLines({ layout, groups }: PartitionProps) {
  const { rows, pitch, margin, width, nodeX, isPhone } = layout
  const sides = [...rows.keys()].map((name) => groups.findIndex((group) => group.includes(name)))
  return (
    <>
      {[...rows.values()].map((centre, row) => {
        if (row === 0 || sides[row] === sides[row - 1]) return null
        const y = centre - pitch / 2 + (isPhone ? 0 : 3)
        return (
          <g key={centre}>
            <path class="partition" d={`M${margin - 8} ${y}H${width - margin}`} />
            <text class="quiet tiny aside" x={isPhone ? width - 48 : nodeX - 104} y={y + 4}>
              partition
            </text>
          </g>
        )
      })}
    </>
  )
}

function BlockedLink({ layout, from, to }: { layout: RaftLayout; from: string; to: string }) {
  const ends = [layout.rows.get(from) ?? 0, layout.rows.get(to) ?? 0] as const
  const { points } = routeBetweenRows(layout, [ends[0] + 15, ends[1] + 15], false)
  const x = layout.nodeX - layout.box / 2 - 24
  return (
    <g>
      <path class="blocked-link" d={roundedPath(points, 12)} />
      <path class="lost" d={`M${x} ${ends[1] - 5}l10 10m0 -10l-10 10`} />
    </g>
  )
}
