import { signal } from '@preact/signals'
import { isPoweredOff } from '../../../analysis/render/playback/scene.ts'
import { ms, seconds } from '../../../base/time.ts'
import { ETCD_VERSIONS, parseEtcdVersion } from '../../../base/version.ts'
import { DISCOVERY_HOST } from '../../../world/host-roles.ts'
import {
  appendStep,
  formatStep,
  formatStepsKey,
  SERVICE_LOSES_DATA,
  timeOf,
  type UntimedStep,
} from '../added-step.ts'
import { copyText } from '../clipboard.ts'
import { canSkipWeek, hasBooted } from '../player/fault-menu.ts'
import { injectFault, load, openWorkspace, playAction, saveRun } from '../player/player.ts'
import { clustersAt } from '../quorum.ts'
import { lastFrameOf } from '../report/failures.ts'
import {
  createRemovalStep,
  formatSandboxName,
  listSandboxBootstraps,
  SANDBOX_SIZES,
  type Sandbox,
} from '../sandbox.ts'
import { members } from '../stage/raft/state.ts'
import {
  currentFrame,
  currentRun,
  defaultRunSpec,
  formatTimestamp,
  injectionTime,
  isBusy,
  issues,
  playback,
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

/** Resolves once the run of the latest action has loaded. */
let latestAction = Promise.resolve()

/**
 * Plays an action after the earlier ones have loaded. The controls stay enabled meanwhile, because a
 * disabled control loses the keyboard focus.
 */
export function act(...action: readonly UntimedStep[]): Promise<void> {
  const play = (): Promise<void> => addAction(action)
  latestAction = latestAction.then(play, play)
  return latestAction
}

/** Adds the steps of an action, a millisecond apart, and plays it. */
async function addAction(action: readonly UntimedStep[]): Promise<void> {
  // Another run is loading, which will replace this one.
  if (isBusy.value) return
  let { steps } = runSpec.value
  for (const [position, step] of action.entries()) {
    const used = VALUES.indexOf(String(step.put?.value))
    if (used >= 0) value.value = VALUES[(used + 1) % VALUES.length] ?? ''
    steps = appendStep(steps, injectionTime.value + ms(position), step)
  }
  await playAction({ ...runSpec.value, steps })
}

/**
 * Removes a member and, if etcd accepts that, shuts its machine down. Otherwise an etcd 0.4 member
 * would join again.
 */
async function removeMember(name: string, via: string): Promise<void> {
  const { machines, etcdVersion } = currentRun.value
  const receiver = machines.find((machine) => machine.name === via)
  if (receiver === undefined) return
  await act(createRemovalStep(name, receiver, etcdVersion))
  const { isOk = false, endedAt = null } = currentRun.value.commandResults.at(-1) ?? {}
  if (isOk && endedAt !== null && issues.value.length === 0)
    await injectFault({ stop: name }, seconds(Math.ceil(endedAt / seconds(1)) + 1) - 1)
}

/**
 * Heals the partitions by their name, so that machines that are off stay off. If the partitions
 * have different names or no name, heals every fault instead.
 */
function healNetwork(): Promise<void> {
  const [name, ...others] = new Set(currentFrame.value.partitions.map(({ id }) => id))
  return act({ heal: others.length === 0 ? (name ?? true) : true })
}

const isOff = (name: string): boolean => isPoweredOff(currentFrame.value.actors[name])

/** Whether a cluster has this machine on its member list. */
const isListed = (name: string): boolean =>
  clustersAt(playback.value, currentFrame.value).some((cluster) => cluster.members.includes(name))

const isWaiting = (name: string): boolean => !hasBooted(playback.value, name, currentFrame.value.t)

/** Returns the running members, and the one of them that receives the requests of the form. */
function listRunning() {
  const running = [...members.value]
    .flatMap(([name, { isRunning }]) => (isRunning ? name : []))
    .sort()
  return { running, via: running.find((name) => name === chosenMember.value) ?? running[0] }
}

/** What can be done, by label. An action that does not apply is false. */
type Actions = Record<string, false | (() => Promise<void>)>

function listServiceActions(): Actions {
  const frame = currentFrame.value
  const isOff = frame.service === 'off'
  return {
    Crash: !isOff && (() => act({ crash: DISCOVERY_HOST })),
    Boot: isOff && (() => act({ boot: DISCOVERY_HOST })),
    'Lose its data': !isOff && (() => act(SERVICE_LOSES_DATA)),
    'Let 7 days pass': canSkipWeek(playback.value, frame) && (() => act({ 'skip-week': true })),
  }
}

/** Returns what can be done to a machine of a sandbox, or to the host of its discovery service. */
export function listMachineActions(name: string): Actions {
  if (sandbox.value === undefined || !currentRun.value.canRerun) return {}
  if (name === DISCOVERY_HOST) return listServiceActions()
  const { actors, isolatedGroups, partitions } = currentFrame.value
  const { running, via } = listRunning()
  const other = [via, ...running].find((one) => one !== name)
  const isConnected = !isolatedGroups.some((group) => group.join() === name)
  const canWrite = running.includes(name) && key.value !== ''
  const isolate = { isolate: name, as: 'network' }
  const peers = Object.keys(actors).filter((one) => one !== name)
  const put = { put: { key: key.value, value: value.value, from: name } }
  return {
    Crash: !isOff(name) && (() => act({ crash: name })),
    Boot: isOff(name) && (() => act({ boot: name })),
    'Add as a member': !isListed(name) && other !== undefined && (() => act({ join: name })),
    Isolate: isConnected && !isWaiting(name) && (() => act(isolate)),
    // It still reaches the discovery service.
    'Cut off from its peers':
      isConnected && isWaiting(name) && (() => act({ partition: [[name], peers], as: 'network' })),
    // An isolated leader soon steps down, so only a write that follows at once reaches its log.
    'Isolate and write at once':
      isConnected && canWrite && actors[name]?.state === 'leader' && (() => act(isolate, put)),
    'Heal the network': partitions.length > 0 && healNetwork,
    [`Write ${key.value}: ${value.value}`]: canWrite && (() => act(put)),
    'Remove from the cluster':
      isListed(name) && other !== undefined && (() => removeMember(name, other)),
  }
}

/** The controls of the sandbox. */
export function SandboxPanel() {
  const options = sandbox.value
  if (options === undefined) return <p class="quiet">This run is not a sandbox.</p>
  const { machines, service } = currentRun.value
  const waiting = machines.find(({ name }) => isWaiting(name))?.name
  const { running, via } = listRunning()
  return (
    <div class="sandbox">
      <ClusterOptions options={options} />
      <h2>Machines</h2>
      <p>Click a machine{service !== null && ' or the registry'} to act on it.</p>
      <p class="buttons">
        <button
          type="button"
          disabled={waiting === undefined}
          onClick={() => waiting && void act({ boot: waiting })}
        >
          Boot {waiting}
        </button>
        <button
          type="button"
          disabled={waiting === undefined || via === undefined}
          onClick={() => waiting && void act({ join: waiting })}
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
  const bootstraps = listSandboxBootstraps(options.version)
  const restart = (changes: Partial<Sandbox>): void => {
    const { version, size, bootstrap } = { ...options, ...changes }
    const offered = listSandboxBootstraps(version).includes(bootstrap) ? bootstrap : 'discovery'
    const known = SANDBOX_SIZES.includes(size) ? size : 3
    const spec = defaultRunSpec(formatSandboxName({ version, size: known, bootstrap: offered }))
    void load(spec, lastFrameOf, openWorkspace(spec))
  }
  return (
    <>
      <div class="fields">
        <label>
          <span>Initial size</span>
          <select
            value={options.size}
            onChange={({ currentTarget }) => restart({ size: Number(currentTarget.value) })}
          >
            {[...new Set([...SANDBOX_SIZES, options.size])].map((size) => (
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
              restart({ bootstrap: bootstraps[currentTarget.selectedIndex] ?? 'static' })
            }
          >
            {[...new Set([...bootstraps, options.bootstrap])].map((bootstrap) => (
              <option key={bootstrap}>{bootstrap}</option>
            ))}
          </select>
        </label>
      </div>
      <p class="hint">
        {options.bootstrap !== 'static' &&
          'A later machine joins on 0.4, becomes a proxy on 3.4 and 3.5, and exits from 3.6 on. Only the registrations of 0.4 expire. '}
        {runSpec.value.steps.length > 0 && 'Changing these starts a new sandbox.'}
      </p>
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

const copySteps = () => copyText(formatStepsKey(runSpec.value.steps, currentRun.value.endedAt))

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
