import { formatRfc3339 } from '../../../base/date.ts'
import { formatGoDuration } from '../../../base/go/duration.ts'
import { compareStrings } from '../../../base/sorted.ts'
import type { System } from '../../../sim/host/system.ts'
import { formatFollowerStats } from '../../shared/follower-stats.ts'
import type { Server } from '../state.ts'

/**
 * Renders `/v2/stats/self`. A single-member cluster reports state "" until it sends its first
 * AppendEntries.
 *
 * Departure: packet and byte rates are omitted, as upstream does while they are zero.
 *
 * Source: etcd v0.4.9, server/raft_server_stats.go.
 */
export function renderSelfStatistics(server: Server, nowUs: number): string {
  const { statistics, config } = server
  const leader = statistics.state === '' ? server.raft.leader : statistics.leader
  return JSON.stringify({
    name: config.name,
    state: statistics.state,
    startTime: formatRfc3339(statistics.startedUs, 9),
    leaderInfo: {
      leader,
      uptime: formatGoDuration(Math.max(0, nowUs - statistics.leaderSinceUs)),
      startTime: formatRfc3339(statistics.leaderSinceUs, 9),
    },
    recvAppendRequestCnt: statistics.receivedAppends,
    sendAppendRequestCnt: statistics.sentAppends,
  })
}

/**
 * Renders `/v2/stats/leader`, with latencies in milliseconds. Source:
 * server/raft_follower_stats.go.
 */
export function renderLeaderStatistics(server: Server): string {
  const followers = [...server.links.values()]
    .filter(({ latency }) => latency.successCount + latency.failCount > 0)
    .sort((a, b) => compareStrings(a.name, b.name))
    .map(({ name, latency }) => `${JSON.stringify(name)}:${formatFollowerStats(latency)}`)
  const leader = JSON.stringify(server.config.name)
  return `{"leader":${leader},"followers":{${followers.join(',')}}}`
}

export function recordAppendReceived(server: Server, leader: string, system: System): void {
  const { statistics } = server
  statistics.receivedAppends += 1
  if (statistics.state === 'follower' && statistics.leader === leader) return
  statistics.state = 'follower'
  statistics.leader = leader
  statistics.leaderSinceUs = system.wallClock()
}
