import { signal } from '@preact/signals'
import { ETCD_VERSIONS, parseEtcdVersion } from '../../../base/version.ts'
import { lastFrameOf } from '../failures.ts'
import { type Fault, formatFault } from '../fault.ts'
import { load, saveRun } from '../player.ts'
import {
  formatKeyCommand,
  formatSandboxName,
  type KeyRequest,
  parseMemberTarget,
  SANDBOX_SIZES,
  type Sandbox,
} from '../sandbox.ts'
import {
  activeTab,
  currentFrame,
  currentRun,
  defaultRunSpec,
  formatTimestamp,
  injectionTime,
  isBusy,
  isDockOpen,
  issues,
  runSpec,
  sandbox,
} from '../state.ts'

/** The maximum number of machines that fit on the stage. */
const MAX_MACHINES = 12

// The form's state is at module level, so that it survives a switch to another tab.
const key = signal('color')
const value = signal('blue')
const chosenMember = signal('')

/** Returns the faults up to the injection time. Injecting a new fault discards all later ones. */
const pastFaults = (): readonly Fault[] =>
  runSpec.value.faults.filter(({ at }) => at <= injectionTime.value)

/**
 * Adds a fault and seeks to the end of the run, where its result is visible. The controls stay
 * enabled while the run loads, because a disabled control loses the keyboard focus.
 */
function act(action: Fault['action'], target: string): void {
  if (isBusy.value) return
  const faults = [...pastFaults(), { at: injectionTime.value, action, target }]
  void load({ ...runSpec.value, faults }, lastFrameOf)
}

/**
 * Returns the machines that the successful `add-member` or `remove-member` faults so far have added
 * or removed.
 */
const changedMembers = (action: Fault['action']): readonly string[] =>
  pastFaults().flatMap((fault, position) =>
    fault.action === action && currentRun.value.commandResults[position]?.isOk !== false
      ? parseMemberTarget(fault.target).member
      : [],
  )

const isOff = (name: string): boolean => currentFrame.value.actors[name]?.status === 'off'

/** The controls of the sandbox. */
export function SandboxPanel() {
  const options = sandbox.value
  if (options === undefined) return <p class="quiet">This run is not a sandbox.</p>
  const count = options.size + changedMembers('add-member').length
  const removed = changedMembers('remove-member')
  const members = currentRun.value.machines
    .slice(0, count)
    .map(({ name }) => name)
    .filter((name) => !removed.includes(name))
  const running = members.filter((name) => !isOff(name))
  const via = running.find((name) => name === chosenMember.value) ?? running[0]
  return (
    <div class="sandbox">
      <ClusterOptions options={options} />
      <h2>Members</h2>
      <ul class="members">
        {members.map((name) => (
          <Member key={name} name={name} via={[via, ...running].find((other) => other !== name)} />
        ))}
      </ul>
      <p class="buttons">
        <button
          type="button"
          disabled={via === undefined || count >= MAX_MACHINES}
          onClick={() => act('add-member', `m${count + 1}~${via}`)}
        >
          Add a member
        </button>
        <button
          type="button"
          disabled={currentFrame.value.partitions.length === 0}
          onClick={() => act('heal', '')}
        >
          Heal the network
        </button>
      </p>
      <h2>Keys</h2>
      <KeyForm options={options} running={running} via={via} />
      {issues.value.map(({ message, hint }) => (
        <p key={message} class="problem" role="alert">
          {message} {hint}
        </p>
      ))}
      <History />
    </div>
  )
}

/**
 * A button that opens the sandbox controls. It replaces the current journal line in narrow windows,
 * where the dock starts closed.
 */
export function SandboxOpener() {
  const open = (): void => {
    activeTab.value = 'sandbox'
    isDockOpen.value = true
  }
  return (
    <button type="button" class="current-line sandbox-opener" onClick={open}>
      Keys, members and faults
    </button>
  )
}

function ClusterOptions({ options }: { options: Sandbox }) {
  const restart = (changes: Partial<Sandbox>): void =>
    void load(defaultRunSpec(formatSandboxName({ ...options, ...changes })), lastFrameOf)
  return (
    <>
      <div class="fields">
        <label>
          <span>Initial size</span>
          <select
            value={options.size}
            onChange={({ currentTarget }) => restart({ size: Number(currentTarget.value) })}
          >
            {SANDBOX_SIZES.map((size) => (
              <option key={size}>{size}</option>
            ))}
          </select>
        </label>
        <label>
          <span>etcd version</span>
          <select
            value={options.version}
            onChange={({ currentTarget }) =>
              restart({ version: parseEtcdVersion(currentTarget.value) ?? options.version })
            }
          >
            {ETCD_VERSIONS.map((version) => (
              <option key={version}>{version}</option>
            ))}
          </select>
        </label>
      </div>
      {runSpec.value.faults.length > 0 && <p class="hint">Changing these starts a new sandbox.</p>}
    </>
  )
}

/** @param via - Another running member, which receives the request to remove this one. */
function Member({ name, via }: { name: string; via: string | undefined }) {
  const { actors, isolatedGroups } = currentFrame.value
  const isIsolated = isolatedGroups.some((group) => group.length === 1 && group[0] === name)
  const power = isOff(name) ? 'Boot' : 'Crash'
  return (
    <li>
      <b>{name}</b>
      <span class="quiet">{isOff(name) ? 'off' : actors[name]?.state}</span>
      <button
        type="button"
        aria-label={`${power} ${name}`}
        onClick={() => act(isOff(name) ? 'boot' : 'crash', name)}
      >
        {power}
      </button>
      <button
        type="button"
        aria-label={`Isolate ${name}`}
        disabled={isIsolated}
        onClick={() => act('isolate', name)}
      >
        Isolate
      </button>
      <button
        type="button"
        aria-label={`Remove ${name}`}
        disabled={via === undefined}
        onClick={() => act('remove-member', `${name}~${via}`)}
      >
        Remove
      </button>
    </li>
  )
}

interface KeyFormProps {
  readonly options: Sandbox
  readonly running: readonly string[]
  /** The member that receives the requests. Undefined if none is running. */
  readonly via: string | undefined
}

function KeyForm({ options, running, via }: KeyFormProps) {
  const isReady = via !== undefined && key.value !== ''
  const send = (operation: KeyRequest['operation']): void => {
    if (!isReady) return
    const request = { operation, key: key.value, value: value.value }
    act('command', `${via} ${formatKeyCommand(request, via, options.version)}`)
  }
  const submit = (event: Event): void => {
    event.preventDefault()
    send('put')
  }
  return (
    <form onSubmit={submit}>
      <div class="fields">
        {Object.entries({ Key: key, Value: value }).map(([label, field]) => (
          <label key={label}>
            <span>{label}</span>
            <input
              autocomplete="off"
              autocapitalize="off"
              spellcheck={false}
              value={field.value}
              onInput={({ currentTarget }) => (field.value = currentTarget.value)}
            />
          </label>
        ))}
        <label class="narrow">
          <span>Through</span>
          <select
            value={via ?? ''}
            onChange={({ currentTarget }) => (chosenMember.value = currentTarget.value)}
          >
            {running.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
      </div>
      <p class="buttons">
        <button type="submit" class="primary" disabled={!isReady}>
          Put
        </button>
        <button type="button" disabled={!isReady} onClick={() => send('get')}>
          Get
        </button>
        <button type="button" disabled={!isReady} onClick={() => send('del')}>
          Delete
        </button>
      </p>
    </form>
  )
}

/** Lists what the user has done, latest first, with the output of each command. */
function History() {
  const { faults } = runSpec.value
  const { commandResults } = currentRun.value
  const items = faults.map((fault, position) => {
    const result = commandResults[position]
    return (
      <li
        key={`${fault.at} ${fault.action} ${fault.target}`}
        class={fault.at > injectionTime.value ? 'later' : ''}
      >
        <time>{formatTimestamp(fault.at + 1)}</time>
        <span>
          {formatFault(fault)}
          {result && (
            <samp class={result.isOk ? 'quiet' : 'bad'}>{result.output || '(no output)'}</samp>
          )}
        </span>
      </li>
    )
  })
  return (
    <>
      {faults.length > 0 && (
        <div class="history-heading">
          <h2>History</h2>
          <button type="button" class="link" onClick={() => void saveRun('yaml')}>
            Save as a regression scenario
          </button>
        </div>
      )}
      <ol class="history" aria-label="History" aria-live="polite">
        {items.reverse()}
      </ol>
    </>
  )
}
