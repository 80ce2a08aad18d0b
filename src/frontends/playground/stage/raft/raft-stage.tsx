// The Raft view of the stage: one row per machine, with the logs of each cluster side by side.
//
// `layout.ts` positions everything, and `state.ts` looks up the members and messages of the current
// frame. A row consists of `member.tsx` and `log.tsx`. `messages.tsx` draws what is in flight, and
// `inspector.tsx` has the details of a message or a member. `client-lane.tsx` is above the rows.

import { chooseColumns, hasLog } from '../../../../analysis/render/playback/raft-logs.ts'
import type { Size } from '../../size.ts'
import { banner, currentFrame, currentRun, playback } from '../../state.ts'
import { roundedPath } from '../layout.ts'
import { LeaseLine } from '../leases.tsx'
import { describeFrame, findBlockedLinks, isolatedGroupsWithPreview } from '../stage-parts.tsx'
import { ClientLane } from './client-lane.tsx'
import {
  GROUP_GAP,
  type GroupLayout,
  layoutRaft,
  type RaftLayout,
  routeBetweenRows,
} from './layout.ts'
import { Log, LogHeader } from './log.tsx'
import { Member } from './member.tsx'
import { Messages } from './messages.tsx'
import { findCommonQuorum, groups, members } from './state.ts'

export function RaftStage({ width, height }: Size) {
  const { machines } = currentRun.value
  const names = machines.map(({ name }) => name)
  const frame = currentFrame.value
  const { operations = [] } = playback.value.raft ?? {}
  const layout = layoutRaft({
    width,
    height,
    groups: groups.value,
    hasClients: operations.length > 0,
    hasBanner: banner.value !== undefined,
  })
  return (
    <svg
      class={layout.isPhone ? 'raft narrow' : 'raft'}
      width={width}
      height={layout.height}
      role="group"
      aria-label={describeFrame(frame)}
    >
      <ClientLane layout={layout} />
      {findBlockedLinks(frame, names).map(({ from, to }) => (
        <BlockedLink key={`${from} ${to}`} layout={layout} from={from} to={to} />
      ))}
      {layout.groups.map((group) => (
        <Group key={group.label} layout={layout} group={group} />
      ))}
      <PartitionLines layout={layout} sides={isolatedGroupsWithPreview(frame)} />
      <Messages layout={layout} />
      <LeaseLine width={width} height={layout.height} />
      {banner.value && (
        <g class={banner.value.look}>
          <text class="fault big" x={width / 2} y={layout.bannerY}>
            {banner.value.short}
          </text>
        </g>
      )}
    </svg>
  )
}

/** Draws the rows of one cluster under its log indexes, with an outline if there are other groups. */
function Group({ layout, group }: { layout: RaftLayout; group: GroupLayout }) {
  const { label, machines, top, bottom, headerY } = group
  const { width, margin, isPhone, rows } = layout
  const peers = machines.flatMap((name) => members.value.get(name) ?? [])
  const columns = chooseColumns(peers, layout.columns)
  const quorum = findCommonQuorum(machines)
  const inset = isPhone ? 3 : margin - 16
  const ipOf = (name: string): string =>
    currentRun.value.machines.find((machine) => machine.name === name)?.ip ?? ''
  return (
    <g role={label === null ? undefined : 'group'} aria-label={label ?? undefined}>
      {label !== null && (
        <>
          <rect
            class="cluster-outline"
            x={inset}
            y={top}
            width={width - 2 * inset}
            height={bottom - top}
            rx="10"
          />
          <text class="start role tiny" x={margin} y={headerY}>
            {label}
          </text>
        </>
      )}
      <LogHeader
        layout={layout}
        columns={columns}
        y={headerY}
        lastIndex={Math.max(...peers.filter(hasLog).map(({ lastIndex }) => lastIndex))}
        isNamed={!isPhone}
      />
      {quorum !== undefined && (label === null || !isPhone) && (
        <text
          class={`start tiny members ${quorum.isNew ? 'role' : 'quiet'}`}
          x={isPhone ? margin : layout.nodeX - layout.box / 2}
          y={headerY}
        >
          {quorum.text}
        </text>
      )}
      {machines.map((name) => (
        <g key={name} transform={`translate(0 ${rows.get(name)})`}>
          <Member layout={layout} name={name} ip={ipOf(name)} />
          <Log
            layout={layout}
            name={name}
            columns={columns}
            peers={peers}
            showsMembers={quorum === undefined}
          />
        </g>
      ))}
    </g>
  )
}

interface PartitionProps {
  readonly layout: RaftLayout
  /** The groups of machines that are partitioned from the main side. */
  readonly sides: readonly (readonly string[])[]
}

/** Draws a line between adjacent rows that are on different sides of a partition. */
function PartitionLines({ layout, sides }: PartitionProps) {
  const { rows, groups, pitch, margin, width, nodeX, isPhone, isCompact } = layout
  const sideOfRow = [...rows.keys()].map((name) => sides.findIndex((side) => side.includes(name)))
  return (
    <>
      {[...rows].map(([name, centre], row) => {
        if (row === 0 || sideOfRow[row] === sideOfRow[row - 1]) return null
        const begun = groups.find(({ machines }) => machines[0] === name)
        const aboveRow = centre - pitch / 2 + (isCompact ? -5 : isPhone ? 0 : 3)
        const y = begun === undefined ? aboveRow : begun.top - GROUP_GAP / 2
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
