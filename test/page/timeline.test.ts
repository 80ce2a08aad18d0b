import fc from 'fast-check'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { firstDivergence } from '../../src/analysis/render/divergence.ts'
import { journalEntries } from '../../src/analysis/render/journal.ts'
import { loadScenario, runScenario, Simulation, seconds } from '../../src/node.ts'
import { openPage, settled, shownRun, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

const scenarioOf = (name: string) => loadScenario(`scenarios/${name}.yaml`)

interface Shown {
  readonly t: number
  readonly seq: number
  readonly focus: string
}

const pictureOf = (page: Page): Promise<Shown> =>
  page.evaluate('etcdsim.reel.value.film.pictures[etcdsim.cursor.value]')

/** All that the page shows, but for what a browser keeps to itself. */
const lookOf = (page: Page): Promise<string> =>
  page.evaluate("document.querySelector('main').innerHTML")

async function press(page: Page, key: string, times = 1): Promise<void> {
  for (let count = 0; count < times; count += 1) await page.keyboard.press(key)
}

/** What the engine knows of machines: role and term of a member, or whether there is power. */
function rolesOf(simulation: Simulation, hasTerms: boolean): readonly string[] {
  const views = new Map(simulation.members().map(({ machine, view }) => [machine, view]))
  return simulation.machines().map(({ name, power }) => {
    const view = views.get(name)
    if (view === undefined) return `${name} ${power}`
    if (!/^(leader|follower|candidate)$/.test(view.role)) return `${name} no member`
    return `${name} ${view.role}${hasTerms ? `, term ${view.term}` : ''}`
  })
}

/** What the page's own words mean. */
const WORDS: Readonly<Record<string, string>> = {
  boots: 'booting',
  starts: 'no member',
  'looks for peers': 'no member',
}

async function rolesShown(page: Page): Promise<readonly string[]> {
  const labels = await page
    .locator('.stage [role=button]')
    .evaluateAll((marks) => marks.map((mark) => mark.getAttribute('aria-label') ?? ''))
  return labels.map((label) => {
    const [name, word = '', note = ''] = label.split(', ')
    return `${name} ${WORDS[word] ?? word}${note.startsWith('term') ? `, ${note}` : ''}`
  })
}

function listOf(simulation: Simulation): readonly string[] {
  const { isFounded = false, entries = [] } = simulation.registry() ?? {}
  const addresses = entries.map(({ url }) => url.replace('http://', ''))
  return [...(isFounded ? ['_state'] : []), ...addresses].sort()
}

test.each(['new-cluster', 'reboot-leader'])(
  'at each step stage, list and journal are as the engine has them: %s',
  async (name) => {
    const { page } = await openPage(browser, `#s=${name}`)
    const scenario = scenarioOf(name)
    const { startUs } = scenario
    const run = runScenario(scenario)
    const simulation = Simulation.start(scenario)
    const hasTerms = await page.evaluate<boolean>('etcdsim.reel.value.film.hasTerms')
    expect(await page.getByTestId('m1').getAttribute('aria-label')).toBe('m1, off, boots at 0 s')

    for (const { step } of scenario.story.steps) {
      await press(page, 'ArrowRight')
      const { t, seq, focus } = await pictureOf(page)
      simulation.runUntil(t)

      expect(await rolesShown(page), `stage at step ${step}`).toEqual(rolesOf(simulation, hasTerms))
      const rows = await page.locator('.stage .row text:first-child').allTextContents()
      expect(rows.sort(), `list at step ${step}`).toEqual(listOf(simulation))
      const match = { units: ['etcd'], identifiers: [], executables: [], pids: [] }
      const printed = journalEntries(run.trace, { startUs, machine: focus, match })
      const lines = printed.filter((line) => line.seq <= seq)
      const told = page.locator('.journal li:not(.later) button > span')
      const texts = await told.allTextContents()
      expect(texts, `journal at step ${step}`).toHaveLength(lines.length)
      for (const [position, { line }] of lines.entries()) expect(line).toContain(texts[position])
    }
  },
)

/** All moments of the story that is shown, from the first one on. */
async function walk(page: Page): Promise<readonly string[]> {
  const { length } = await page.evaluate<readonly unknown[]>('etcdsim.reel.value.film.pictures')
  const looks = [await lookOf(page)]
  while (looks.length < length) {
    await press(page, '.')
    looks.push(await lookOf(page))
  }
  return looks
}

test('however one comes to a moment, it looks as on a page that was opened there', async () => {
  const { page } = await openPage(browser)
  const forth = await walk(page)
  const back = [await lookOf(page)]
  while (back.length < forth.length) {
    await press(page, ',')
    back.unshift(await lookOf(page))
  }
  expect(back).toEqual(forth)

  const lanes = await page.locator('.lanes').boundingBox()
  const slider = page.getByRole('slider', { name: 'Moment' })
  const ways = fc.record({
    isPointer: fc.boolean(),
    percent: fc.integer({ min: 0, max: 100 }),
    start: fc.constantFrom('Home', 'End', 'PageUp', 'PageDown'),
    key: fc.constantFrom('ArrowLeft', 'ArrowRight'),
    times: fc.nat({ max: 5 }),
  })
  const seen = new Set<number>()
  for (const { isPointer, percent, start, key, times } of fc.sample(ways, {
    seed: 19,
    numRuns: 50,
  })) {
    if (isPointer && lanes !== null) {
      await page.mouse.click(lanes.x + (percent / 100) * (lanes.width - 1), lanes.y + 40)
    } else {
      await slider.focus()
      await press(page, start)
      await press(page, key, times)
    }
    const { cursor } = await shownRun(page)
    seen.add(cursor)
    expect(await lookOf(page)).toBe(forth[cursor])
  }
  expect(seen.size).toBeGreaterThan(15)

  for (const cursor of [...seen].slice(0, 3)) {
    const seq = await page.evaluate<number>(`etcdsim.reel.value.film.pictures[${cursor}].seq`)
    const fresh = await openPage(browser, `#s=new-cluster&c=${seq}`)
    expect(await lookOf(fresh.page)).toBe(forth[cursor])
    await fresh.page.context().close()
  }
})

test('who acts in the past leaves the story as it was, and can go back to it', async () => {
  const { page } = await openPage(browser)
  await press(page, 'ArrowRight', 5)
  const before = { ...(await shownRun(page)), look: await lookOf(page) }
  const { t } = await pictureOf(page)
  const lastOf = (reel: string): Promise<unknown> =>
    page.evaluate(`etcdsim.${reel}.value.film.pictures.at(-1)`)
  const last = await lastOf('reel')

  await press(page, 'b')
  await page.getByRole('button', { name: 'm2 is cut off' }).click()
  await settled(page)

  expect(await page.locator('.chip').textContent()).toContain('m2 is cut off at')
  expect(await lastOf('original')).toEqual(last)
  expect(await page.evaluate('etcdsim.original.value.fingerprint')).toBe(before.fingerprint)
  expect((await shownRun(page)).fingerprint).not.toBe(before.fingerprint)

  const scenario = scenarioOf('new-cluster')
  const fork = Simulation.start(scenario)
  fork.runUntil(t)
  fork.apply({ kind: 'partition', groups: [['m2'], ['m1', 'm3', 'discovery']] })
  fork.runUntil(scenario.endsAt)
  const first = firstDivergence(runScenario(scenario).trace, fork.trace)?.right?.t ?? 0
  await page.getByRole('tab', { name: 'Compare' }).click()
  await page.getByRole('button', { name: 'It is first seen at' }).click()
  expect((await pictureOf(page)).t).toBe(first)

  await page.getByRole('button', { name: 'Take back' }).click()
  await settled(page)
  await page.getByRole('tab', { name: 'Journal' }).click()
  expect({ ...(await shownRun(page)), look: await lookOf(page) }).toEqual(before)
})

/** The marked lines, and the events that the picture shows: after the first one, up to the last. */
const MARKED = `({
  marked: [...document.querySelectorAll('.journal [aria-current=step] button')]
    .map((line) => Number(line.dataset.event)),
  shown: [etcdsim.cursor.value - 1, etcdsim.cursor.value]
    .map((at) => etcdsim.reel.value.film.pictures[at]?.seq ?? 0),
})`

test('every line of a journal and every message leads to its moment, and is marked there', async () => {
  const { page } = await openPage(browser)
  const follow = async (): Promise<number> => {
    const events = await page
      .locator('.journal button')
      .evaluateAll((lines) => lines.map((line) => Number(line.getAttribute('data-event'))))
    for (const [position, event] of events.entries()) {
      await page.locator('.journal button').nth(position).click()
      const { marked, shown } = await page.evaluate<Record<'marked' | 'shown', number[]>>(MARKED)
      expect(marked).toEqual([event])
      expect(event).toBeGreaterThan(shown[0] ?? 0)
      expect(event).toBeLessThanOrEqual(shown[1] ?? 0)
    }
    return events.length
  }

  for (const machine of ['1', '2', '3']) {
    await press(page, machine)
    expect(await follow()).toBeGreaterThan(5)
  }
  await page.getByRole('tab', { name: 'Messages' }).click()
  expect(await follow()).toBeGreaterThan(15)
})

interface Entry {
  readonly key: string
  readonly expiration: string
  readonly ttl: number
}

/** What `curl` gets from the discovery service at a time; entries by key, as etcd 0.4 has no order. */
function curl(simulation: Simulation): unknown {
  const fork = simulation.fork()
  const url = `https://discovery.etcd.io/${fork.scenario.token}`
  const call = { id: 'look', via: 'operator', method: 'GET', url, headers: [], body: '' } as const
  fork.apply({ kind: 'request', ...call, redirects: 3, timeoutUs: seconds(5) })
  let body = ''
  fork.on('client.responded', ({ event }) => (body = event.id === 'look' ? event.body : body))
  fork.runUntil(() => body !== '')
  return sorted(body)
}

function sorted(body: string): { readonly node: { readonly nodes: readonly Entry[] } } {
  const answer: { readonly node: { readonly nodes: readonly Entry[] } } = JSON.parse(body)
  const nodes = [...answer.node.nodes].sort((a, b) => (a.key < b.key ? -1 : 1))
  return { ...answer, node: { ...answer.node, nodes } }
}

test('the list is what curl gets: lifetimes run with the time, and what has ended is gone', async () => {
  const { page } = await openPage(browser, '#s=ttl-expiry')
  const simulation = Simulation.start(scenarioOf('ttl-expiry'))
  await page.getByRole('tab', { name: 'List' }).click()
  const counts: number[] = []

  for (const { step } of simulation.scenario.story.steps) {
    await page.getByRole('button', { name: 'Next step' }).click()
    const { t } = await pictureOf(page)
    simulation.runUntil(t)
    const shown = sorted((await page.getByTestId('list').textContent()) ?? '')
    expect(shown, `step ${step}`).toEqual(curl(simulation))
    const now = simulation.scenario.startUs + t
    for (const { expiration, ttl } of shown.node.nodes) {
      expect(ttl).toBe(Math.ceil((Date.parse(expiration) * 1000 - now) / 1e6))
    }
    counts.push(shown.node.nodes.length)
  }

  expect(counts).toEqual([1, 2, 2, 2, 2, 1])
})

test('a fourth machine follows in etcd 0.4 and is a proxy in 3.4: step and machine stay', async () => {
  const { page } = await openPage(browser, '#s=fourth-machine-becomes-proxy')
  const m4 = page.getByTestId('m4')
  const step = page.locator('.stops [aria-current=step]')
  await press(page, 'ArrowRight', 3)
  await press(page, '4')
  expect(await m4.getAttribute('aria-label')).toContain('proxy')

  await page.getByRole('button', { name: 'etcd 3.4' }).click()
  await settled(page)
  expect(await step.textContent()).toBe('3')
  expect(await m4.getAttribute('aria-pressed')).toBe('true')
  await press(page, 'End')
  expect(await m4.getAttribute('aria-label')).toContain('follower')

  await page.getByRole('button', { name: 'etcd 0.4' }).click()
  await settled(page)
  expect(await page.evaluate('etcdsim.ask.value.story')).toBe('fourth-machine-becomes-proxy')
})

test('links are cut and healed by the keys alone, also one way', async () => {
  const { page } = await openPage(browser)
  await press(page, 'ArrowRight', 7)
  const votes = page.getByTestId('votes')
  const links = (): Promise<string[]> => page.locator('.reach tbody tr').allInnerTexts()
  const act = async (...keys: readonly string[]): Promise<string> => {
    for (const key of keys) await press(page, key)
    await settled(page)
    return (await links()).map((row) => row.replace(/\s|m\d/g, '')).join(' ')
  }
  const islands = page.locator('.island')

  await press(page, 'b')
  await page.getByRole('button', { name: 'more' }).focus()
  await press(page, 'Enter')
  await page.getByRole('tab', { name: 'Reach' }).focus()
  await press(page, 'Tab', 2)

  expect(await act('Space')).toBe('✕● ✕● ●●')
  expect([await islands.count(), await page.locator('.severed').count()]).toEqual([0, 1])
  expect(await votes.innerText()).toBe('m1, m2, m3: 3 of 3 can commit')

  expect(await act('ArrowRight', 'Shift+Space')).toBe('✕✕ ✕● ●●')
  expect(await islands.count()).toBe(1)
  expect(await votes.innerText()).toBe('m2, m3: 2 of 3 can commit\nm1: 1 of 3 cannot commit')

  expect(await act('Space')).toBe('✕● ✕● ●●')
  expect(await act('ArrowLeft', 'Space')).toBe('●● ●● ●●')
  expect([await islands.count(), await page.locator('.severed').count()]).toEqual([0, 0])
  expect(await votes.innerText()).toBe('m1, m2, m3: 3 of 3 can commit')
})
