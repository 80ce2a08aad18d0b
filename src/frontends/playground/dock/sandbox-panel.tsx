import { signal } from '@preact/signals'
import { ms, seconds } from '../../../base/time.ts'
import { ETCD_VERSIONS, parseEtcdVersion } from '../../../base/version.ts'
import { formatStep, stepsUpTo, timeOf, type UntimedStep } from '../added-step.ts'
import { load, saveRun, withStep } from '../player/player.ts'
import { lastFrameOf } from '../report/failures.ts'
import {
  createRemovalStep,
  formatSandboxName,
  MAX_SANDBOX_MACHINES,
  SANDBOX_BOOTSTRAPS,
  SANDBOX_SIZES,
  type Sandbox,
} from '../sandbox.ts'
import {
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
  showTab,
} from '../state.ts'

// The form's state is at module level, so that it survives a switch to another tab.
const key = signal('color')
const value = signal('blue')
/** The default values. Each write takes the next one, so that the entries of a log differ. */
const VALUES = ['blue', 'green', 'red', 'pink', 'gold']
const chosenMember = signal('')

/**
 * Adds a step and seeks to the end of the run, where its result is visible. The controls stay
 * enabled while the run loads, because a disabled control loses the keyboard focus.
 *
 * @param t - The time that the step follows.
 */
export async function act(step: UntimedStep, t = injectionTime.value): Promise<void> {
  if (isBusy.value) return
  const used = VALUES.indexOf(String(step.put?.value))
  if (used >= 0) value.value = VALUES[(used + 1) % VALUES.length] ?? ''
  await load(withStep(step, t), lastFrameOf)
  if (issues.value.length === 0) isDockOpen.value = false
}

/**
 * Removes a member and, if etcd accepts that, shuts its machine down. Otherwise an etcd 0.4 member
 * would join again.
 */
async function removeMember(name: string, via: string): Promise<void> {
  const { machines, etcdVersion } = currentRun.value
  const receiver = machines.find((machine) => machine.name === via)
  if (receiver === undefined || isBusy.value) return
  await act(createRemovalStep(name, receiver, etcdVersion))
  const { isOk = false, endedAt = null } = currentRun.value.commandResults.at(-1) ?? {}
  if (isOk && endedAt !== null && issues.value.length === 0)
    await act({ stop: name }, seconds(Math.ceil(endedAt / seconds(1)) + 1) - 1)
}

/** Lists the initial members and the spares that have joined so far. */
function listJoinedMachines({ size }: Sandbox): readonly string[] {
  const { machines, commandResults } = currentRun.value
  const hasJoined = (name: string): boolean =>
    pastSteps().some(({ join }, position) => join === name && commandResults[position]?.isOk)
  return machines.map(({ name }) => name).filter((name, index) => index < size || hasJoined(name))
}

const pastSteps = () => stepsUpTo(runSpec.value.steps, injectionTime.value)

/**
 * Heals the partitions by their name, so that machines that are off stay off. If the partitions
 * have different names or no name, heals every fault instead.
 */
function healNetwork(): Promise<void> {
  const [name, ...others] = new Set(currentFrame.value.partitions.map(({ id }) => id))
  return act({ heal: others.length === 0 ? (name ?? true) : true })
}

const isOff = (name: string): boolean => currentFrame.value.actors[name]?.status === 'off'

const isRemoved = (name: string): boolean => pastSteps().some(({ stop }) => stop === name)

/** Returns the running members, and the one of them that receives the requests of the form. */
function listRunning(options: Sandbox) {
  const running = listJoinedMachines(options).filter((name) => !isRemoved(name) && !isOff(name))
  return { running, via: running.find((name) => name === chosenMember.value) ?? running[0] }
}

/** Returns what can be done to a machine of a sandbox, by label. An action that does not apply is false. */
export function listMachineActions(name: string): Record<string, false | (() => Promise<void>)> {
  const options = sandbox.value
  if (options === undefined || !currentRun.value.canRerun) return {}
  if (isRemoved(name) || !listJoinedMachines(options).includes(name)) return {}
  const { actors, isolatedGroups, partitions } = currentFrame.value
  const { running, via } = listRunning(options)
  const other = [via, ...running].find((one) => one !== name)
  const isConnected = !isolatedGroups.some((group) => group.join() === name)
  const canWrite = !isOff(name) && key.value !== ''
  const isolate = { isolate: name, as: 'network' }
  const put = { put: { key: key.value, value: value.value, from: name } }
  // An isolated leader soon steps down, so only a write that follows at once reaches its log.
  const isolateAndWrite = (t = injectionTime.value) =>
    act(isolate, t).then(() => act(put, t + ms(1)))
  return {
    Crash: !isOff(name) && (() => act({ crash: name })),
    Boot: isOff(name) && (() => act({ boot: name })),
    Isolate: isConnected && (() => act(isolate)),
    'Isolate and write at once':
      isConnected && canWrite && actors[name]?.state === 'leader' && isolateAndWrite,
    'Heal the network': partitions.length > 0 && healNetwork,
    [`Write ${key.value}: ${value.value}`]: canWrite && (() => act(put)),
    'Remove from the cluster': other !== undefined && (() => removeMember(name, other)),
  }
}

/** The controls of the sandbox. */
export function SandboxPanel() {
  const options = sandbox.value
  if (options === undefined) return <p class="quiet">This run is not a sandbox.</p>
  const count = listJoinedMachines(options).length
  const { running, via } = listRunning(options)
  return (
    <div class="sandbox">
      <ClusterOptions options={options} />
      <h2>Members</h2>
      <p>Click a machine to crash, isolate, remove or inspect it.</p>
      <p class="buttons">
        <button
          type="button"
          disabled={via === undefined || count >= MAX_SANDBOX_MACHINES}
          onClick={() => void act({ join: `m${count + 1}` })}
        >
          Add a member
        </button>
        <button
          type="button"
          disabled={currentFrame.value.partitions.length === 0}
          onClick={() => void healNetwork()}
        >
          Heal the network
        </button>
      </p>
      <h2>Keys</h2>
      <KeyForm running={running} via={via} />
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
  return (
    <button type="button" class="current-line sandbox-opener" onClick={() => showTab('sandbox')}>
      Tap a machine, or here for more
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
        <label>
          <span>Bootstrap</span>
          <select
            value={options.bootstrap}
            onChange={({ currentTarget }) =>
              restart({ bootstrap: SANDBOX_BOOTSTRAPS[currentTarget.selectedIndex] ?? 'static' })
            }
          >
            {SANDBOX_BOOTSTRAPS.map((bootstrap) => (
              <option key={bootstrap}>{bootstrap}</option>
            ))}
          </select>
        </label>
      </div>
      {runSpec.value.steps.length > 0 && <p class="hint">Changing these starts a new sandbox.</p>}
    </>
  )
}

interface KeyFormProps {
  readonly running: readonly string[]
  /** The member that receives the requests. Undefined if none is running. */
  readonly via: string | undefined
}

function KeyForm({ running, via }: KeyFormProps) {
  const isReady = via !== undefined && key.value !== ''
  const send = (type: 'put' | 'get' | 'delete'): void => {
    if (!isReady) return
    const fields = { key: key.value, ...(type === 'put' && { value: value.value }), from: via }
    void act({ [type]: fields })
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
        <button type="button" disabled={!isReady} onClick={() => send('delete')}>
          Delete
        </button>
      </p>
    </form>
  )
}

/** Copies the steps as the `steps` key of a scenario file. */
function copySteps(): void {
  const lines = runSpec.value.steps.map((step) =>
    step.wait ? '' : `  - ${JSON.stringify(step)}\n`,
  )
  void navigator.clipboard.writeText(`steps:\n${lines.join('')}`)
}

/** Lists what the user has done, latest first, with the output of each command. */
function History() {
  const { steps } = runSpec.value
  const { commandResults } = currentRun.value
  const items = steps.map((step, position) => {
    const result = commandResults[position]
    return (
      <li key={JSON.stringify(step)} class={timeOf(step) > injectionTime.value + 1 ? 'later' : ''}>
        <time>{formatTimestamp(timeOf(step))}</time>
        <span>
          {formatStep(step)}
          {result && (
            <samp class={result.isOk ? 'quiet' : 'bad'}>{result.output || '(no output)'}</samp>
          )}
        </span>
      </li>
    )
  })
  return (
    <>
      {steps.length > 0 && (
        <div class="history-heading">
          <h2>History</h2>
          <button type="button" class="link" onClick={copySteps}>
            Copy steps
          </button>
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
