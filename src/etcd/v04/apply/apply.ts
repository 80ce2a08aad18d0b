// The state machine of etcd 0.4: applies committed log entries to the v2 store (upstream: the Apply
// methods in store/v2 and server/*_command.go).
//
// `command.ts` defines `EtcdCommand`, the payload of an entry. This file applies key operations,
// SYNC (TTL expiry) and changes to the cluster config (`cluster-config.ts`). `apply-membership.ts`
// applies joins and removals. Each returns an `ApplyResult`, from which the API builds the
// response.

import type { System } from '../../../sim/host/system.ts'
import type { LogEntry } from '../../goraft/message.ts'
import { applySyncClocks } from '../../shared/expiry-rules.ts'
import { emitExpiredKeys, emitStoreChange } from '../../shared/store-events.ts'
import type { StoreEvent, StoreResult } from '../../v2store/event.ts'
import { getKey } from '../../v2store/read.ts'
import { compareAndDelete, expireKeys, removeKey } from '../../v2store/remove.ts'
import { compareAndSwap, createKey, setKey, updateKey } from '../../v2store/write.ts'
import { CLUSTER_CONFIG_KEY } from '../registry.ts'
import type { Server } from '../state.ts'
import { applyJoin, applyRemoval } from './apply-membership.ts'
import { clampClusterConfig, renderClusterConfig } from './cluster-config.ts'
import { type ConfigCommand, type EtcdCommand, isEtcdCommand, type SyncCommand } from './command.ts'
import { APPLY_DONE, type ApplyResult } from './outcome.ts'
import { STORE_ADAPTER } from './store-events.ts'

/** Applies a committed entry to this member's store and registry. */
export function applyEntry(server: Server, entry: LogEntry, system: System): ApplyResult {
  const { command, index } = entry
  if (!isEtcdCommand(command)) return APPLY_DONE
  switch (command.name) {
    case 'etcd:sync':
      return applySync(server, command, system)
    case 'etcd:join':
      return applyJoin(server, command, index, system)
    case 'etcd:remove':
      return applyRemoval(server, command, index, system)
    case 'etcd:setClusterConfig':
      return applyConfig(server, command, system)
    default:
      return emitIfChanged(server, applyToKeys(server, command, system), system)
  }
}

type KeyCommand = Exclude<
  EtcdCommand,
  { name: 'etcd:sync' | 'etcd:join' | 'etcd:remove' | 'etcd:setClusterConfig' }
>

/** Source: etcd v0.4.9, store/v2, one file per command. */
function applyToKeys(server: Server, command: KeyCommand, system: System): StoreResult {
  const { store } = server
  const { key } = command
  const nowUs = system.wallClock()
  switch (command.name) {
    case 'etcd:set':
      return setKey(store, key, { ...command, nowUs })
    case 'etcd:create':
      return createKey(store, key, { ...command, nowUs })
    case 'etcd:update':
      return updateKey(store, key, { ...command, nowUs })
    case 'etcd:compareAndSwap':
      return compareAndSwap(store, key, { ...command, nowUs })
    case 'etcd:compareAndDelete':
      return compareAndDelete(store, key, { ...command, nowUs })
    case 'etcd:delete':
      return removeKey(store, key, { ...command, nowUs })
    case 'etcd:get': {
      const { isRecursive, isSorted } = command
      const draw = (low: number, high: number) => system.randomInt('listing-order', low, high)
      return getKey(store, key, { isRecursive, isSorted, draw, nowUs })
    }
  }
}

function emitIfChanged(server: Server, result: StoreResult, system: System): ApplyResult {
  if (result.kind === 'event' && result.event.action !== 'get') {
    emitStoreChange(server, STORE_ADAPTER, result.event, system)
  }
  return result
}

/**
 * Expires keys by the leader's timestamp in the entry. Nothing else expires keys, so all members
 * delete a key at the same log index.
 *
 * Source: etcd v0.4.9, store/v2/sync_command.go.
 */
function applySync(server: Server, command: SyncCommand, system: System): ApplyResult {
  const nowUs = system.wallClock()
  const { timeUs: loggedUs } = command
  const cutoffUs = applySyncClocks(server, { loggedUs, localUs: nowUs })
  const expired: readonly StoreEvent[] = expireKeys(server.store, { cutoffUs, nowUs })
  if (expired.length === 0) return APPLY_DONE
  emitExpiredKeys(server, STORE_ADAPTER, { events: expired, clockUs: command.timeUs }, system)
  const last = expired[expired.length - 1]
  return last === undefined ? APPLY_DONE : { kind: 'event', event: last }
}

/** Source: etcd v0.4.9, server/set_cluster_config_command.go, Apply. */
function applyConfig(server: Server, command: ConfigCommand, system: System): ApplyResult {
  const value = renderClusterConfig(clampClusterConfig(command.config))
  const options = { value, expirationUs: null, isDirectory: false, nowUs: system.wallClock() }
  const result = setKey(server.store, CLUSTER_CONFIG_KEY, options)
  if (result.kind === 'event') emitStoreChange(server, STORE_ADAPTER, result.event, system)
  return APPLY_DONE
}
