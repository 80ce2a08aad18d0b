import { setTimeout as sleep } from 'node:timers/promises'

const LISTENS_MS = 15_000

/** Keeps a copy of a key: reads it, then waits for each change behind the last one it knows of. */
export async function followKey(
  url: string,
  key: string,
  tell: (value: string) => void,
): Promise<never> {
  for (;;) {
    try {
      let { value, index } = await ask(`${url}/v2/keys${key}?quorum=true`)
      for (;;) {
        if (value !== undefined) tell(value)
        const change = await ask(`${url}/v2/keys${key}?wait=true&waitIndex=${index + 1}`)
        value = change.value
        index = change.modified
      }
    } catch {
      // What has happened meanwhile is read anew.
      await sleep(700)
    }
  }
}

/** The mistake: the next change is not the one behind the last change that was seen. */
export async function followNews(
  url: string,
  key: string,
  tell: (value: string) => void,
): Promise<never> {
  for (let path = `${key}?quorum=true`; ; path = `${key}?wait=true`) {
    const { value } = await ask(`${url}/v2/keys${path}`).catch(() => sleep(700, NOTHING))
    if (value !== undefined) tell(value)
  }
}

interface Told {
  readonly value: string | undefined
  /** Of the key space when it answered. */
  readonly index: number
  readonly modified: number
}

const NOTHING: Told = { value: undefined, index: 0, modified: 0 }

async function ask(url: string): Promise<Told> {
  const answer = await fetch(url, { signal: AbortSignal.timeout(LISTENS_MS) })
  if (!answer.ok && answer.status !== 404) throw new Error(`${answer.status} from ${url}`)
  const { node } = (await answer.json()) as { node?: { value?: string; modifiedIndex: number } }
  const index = Number(answer.headers.get('x-etcd-index'))
  return { value: node?.value, index, modified: node?.modifiedIndex ?? index }
}
