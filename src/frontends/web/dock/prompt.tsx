import { useSignal } from '@preact/signals'
import { TYPED } from '../../../harness/scenario/shell-command.ts'
import { typeOn } from '../player.ts'
import { focus, isBusy, issues, picture, reel } from '../state.ts'

/** What to type first, by edition. */
const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  '0.4': [
    'curl 127.0.0.1:4001/v2/leader',
    'curl -L http://127.0.0.1:4001/v2/keys/color -XPUT -d value=blue',
    'curl -L http://127.0.0.1:4001/v2/keys/color',
  ],
  '3.4': ['etcdctl put color blue', 'etcdctl get color', 'etcdctl member list'],
}

/** A command line on the machine whose journal is shown; what it does is a step more in the story. */
export function Prompt() {
  const line = useSignal('')
  const name = focus.value
  const { mark } = picture.value.actors[name] ?? { mark: 'off' }
  if (mark === 'off') return null
  const examples = EXAMPLES[reel.value.edition] ?? []
  const issue = issues.value.find(({ file }) => file === TYPED)
  const run = async (event: Event): Promise<void> => {
    event.preventDefault()
    const wanted = line.value.trim()
    if (wanted !== '' && !isBusy.value && (await typeOn(name, wanted))) line.value = ''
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
