import type { System } from '../../../sim/host/system.ts'
import type { LogEntry } from '../../goraft/message.ts'
import { tellChange, tellExpired } from '../../shared/store-events.ts'
import type { StoreEvent, StoreResult } from '../../v2store/event.ts'
import { getKey } from '../../v2store/read.ts'
import { compareAndDelete, expireKeys, removeKey } from '../../v2store/remove.ts'
import { compareAndSwap, createKey, setKey, updateKey } from '../../v2store/write.ts'
import { CONFIG_KEY } from '../registry.ts'
import type { Server } from '../state.ts'
import { applyJoin, applyRemoval } from './apply-membership.ts'
import { renderClusterConfig, withMinimums } from './cluster-config.ts'
import { type ConfigCommand, type EtcdCommand, isEtcdCommand, type SyncCommand } from './command.ts'
import { DONE, type Outcome } from './outcome.ts'
import { KEYS } from './store-events.ts'

/** Carries out a committed entry on this member's key space and registry. */
export function applyEntry(server: Server, entry: LogEntry, system: System): Outcome {
  const { command, index } = entry
  if (!isEtcdCommand(command)) return DONE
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
      return outcomeOf(server, applyToKeys(server, command, system), system)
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
      const draw = (low: number, high: number) => system.draw('listing-order', low, high)
      return getKey(store, key, { isRecursive, isSorted, draw, nowUs })
    }
  }
}

function outcomeOf(server: Server, result: StoreResult, system: System): Outcome {
  if (result.kind === 'event' && result.event.action !== 'get') {
    tellChange(server, KEYS, result.event, system)
  }
  return result
}

/**
 * Drops what has expired by the leader's clock: nothing else ever does, so that all members lose a
 * key at the same place of the log.
 *
 * Source: etcd v0.4.9, store/v2/sync_command.go.
 */
function applySync(server: Server, command: SyncCommand, system: System): Outcome {
  const nowUs = system.wallClock()
  const { timeUs: loggedUs } = command
  const cutoffUs = server.rules.expiry.dueBy({ loggedUs, ownUs: nowUs })
  const expired: readonly StoreEvent[] = expireKeys(server.store, { cutoffUs, nowUs })
  if (expired.length === 0) return DONE
  tellExpired(server, KEYS, { events: expired, clockUs: command.timeUs }, system)
  const last = expired[expired.length - 1]
  return last === undefined ? DONE : { kind: 'event', event: last }
}

/** Source: etcd v0.4.9, server/set_cluster_config_command.go, Apply. */
function applyConfig(server: Server, command: ConfigCommand, system: System): Outcome {
  const value = renderClusterConfig(withMinimums(command.config))
  const written = { value, expirationUs: null, isDirectory: false, nowUs: system.wallClock() }
  const result = setKey(server.store, CONFIG_KEY, written)
  if (result.kind === 'event') tellChange(server, KEYS, result.event, system)
  return DONE
}
