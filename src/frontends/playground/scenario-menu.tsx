import { useSignal } from '@preact/signals'
import type { Lesson } from './lesson.ts'
import { OpenFile, openRun } from './open-file.tsx'
import { defaultRunSpec, lessons, openDialog, runSpec } from './state.ts'

/** Keeps the scenarios whose name, title, lesson or etcd version contains each word of the query. */
function searchLessons(query: string): readonly Lesson[] {
  const words = query.toLowerCase().split(/\s+/)
  return lessons
    .map((lesson) => ({
      ...lesson,
      scenarios: lesson.scenarios.filter(({ name, title, etcdVersion = '' }) => {
        const text = `${name} ${title} ${lesson.title} etcd ${etcdVersion}`.toLowerCase()
        return words.every((word) => text.includes(word))
      }),
    }))
    .filter(({ scenarios }) => scenarios.length > 0)
}

/** Lists the scenarios by lesson, with a search field. Enter opens the best match. */
export function ScenarioMenu() {
  const query = useSignal('')
  const found = searchLessons(query.value)
  const names = found.flatMap(({ scenarios }) => scenarios.map(({ name }) => name))
  const open = (name: string | undefined): void => {
    if (name === undefined) return
    openDialog.value = null
    void openRun(defaultRunSpec(name))
  }
  const submit = (event: Event): void => {
    event.preventDefault()
    const typed = query.value.trim()
    if (typed !== '') open(names.find((name) => name === typed) ?? names[0])
  }
  return (
    <>
      <form class="search" onSubmit={submit}>
        <input
          type="search"
          aria-label="Search scenarios"
          placeholder="Name, topic or version"
          value={query.value}
          onInput={({ currentTarget }) => (query.value = currentTarget.value)}
        />
        <p class="quiet" role="status">
          {names.length === 1 ? '1 scenario' : `${names.length || 'No'} scenarios`}
        </p>
      </form>
      {query.value === '' && <OpenFile onOpened={() => (openDialog.value = null)} />}
      {found.map(({ title, scenarios }) => (
        <section key={title} class="lesson">
          <h2>{title}</h2>
          <ul>
            {scenarios.map(({ name, title: text, etcdVersion }) => (
              <li key={name}>
                <button
                  type="button"
                  data-scenario={name}
                  aria-current={name === runSpec.value.scenarioName ? 'true' : undefined}
                  onClick={() => open(name)}
                >
                  {text}
                  <small>
                    {etcdVersion === undefined ? name : `${name} · etcd ${etcdVersion}`}
                  </small>
                </button>
              </li>
            ))}
          </ul>
        </section>
      ))}
    </>
  )
}
