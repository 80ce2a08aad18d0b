import { useSignal } from '@preact/signals'
import { hasV3Api } from '../../../base/version.ts'
import { ADDED_STEPS_LABEL } from '../added-step.ts'
import { runCommand } from '../player/player.ts'
import { currentFrame, currentRun, focusedMachine, isBusy, issues } from '../state.ts'

/** Suggested commands for each API. */
const EXAMPLES = {
  v2: [
    'curl 127.0.0.1:4001/v2/leader',
    'curl -L http://127.0.0.1:4001/v2/keys/owner -XPUT -d value=alice',
    'curl -L http://127.0.0.1:4001/v2/keys/owner',
  ],
  v3: ['etcdctl put /owner alice', 'etcdctl get /owner', 'etcdctl member list'],
}

/** A command line on the focused machine. Each command becomes a step of the scenario. */
export function CommandPrompt() {
  const line = useSignal('')
  const name = focusedMachine.value
  const { state } = currentFrame.value.actors[name] ?? { state: 'off' }
  if (state === 'off' || !currentRun.value.canRerun) return null
  const examples = hasV3Api(currentRun.value.etcdVersion) ? EXAMPLES.v3 : EXAMPLES.v2
  const issue = issues.value.find(({ file }) => file === ADDED_STEPS_LABEL)
  const run = async (event: Event): Promise<void> => {
    event.preventDefault()
    const command = line.value.trim()
    if (command !== '' && !isBusy.value && (await runCommand(name, command))) line.value = ''
  }
  return (
    <form class="prompt" onSubmit={(event) => void run(event)}>
      <label for="typed">{name} $</label>
      <input
        id="typed"
        list="examples"
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        placeholder={examples[0]}
        aria-label={`Command on ${name}`}
        readOnly={isBusy.value}
        value={line.value}
        onInput={({ currentTarget }) => (line.value = currentTarget.value)}
      />
      <datalist id="examples">
        {examples.map((example) => (
          <option key={example} value={example} />
        ))}
      </datalist>
      {issue !== undefined && (
        <p role="alert">
          {issue.message} {issue.hint}
        </p>
      )}
    </form>
  )
}
