import { readFileSync } from 'node:fs'
import fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import { firstDivergence } from '../../src/analysis/render/divergence.ts'
import { journalEntries } from '../../src/analysis/render/journal.ts'
import { summarizeJsonLogLine } from '../../src/base/text/log-line.ts'
import { builtinPath } from '../../src/harness/files/package.ts'
import { runScenario, Simulation, seconds } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'
import {
  goToEnd,
  goToStep,
  openPage,
  settled,
  showMoreFaults,
  shownRun,
  startBrowser,
} from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

const scenarioOf = (name: string) => loadScenario(builtinPath(name))

interface FrameInfo {
  readonly t: number
  readonly seq: number
  readonly focus: string
}

const currentFrame = (page: Page): Promise<FrameInfo> =>
  page.evaluate('etcdsim.currentRun.value.playback.frames[etcdsim.cursor.value]')

/** The stage adapts to the height of the caption one animation frame later. */
const pageHtml = (page: Page): Promise<string> =>
  page.evaluate(`(async () => {
    for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame)
    return document.querySelector('main').innerHTML
  })()`)

async function press(page: Page, key: string, times = 1): Promise<void> {
  for (let count = 0; count < times; count += 1) await page.keyboard.press(key)
}

/** Returns each machine's role and term according to the simulator, or its power state. */
function rolesOf(simulation: Simulation, hasTerms: boolean): readonly string[] {
  const views = new Map(simulation.members().map(({ machine, view }) => [machine, view]))
  return simulation.machines().map(({ name, power }) => {
    const view = views.get(name)
    if (view === undefined) return `${name} ${power}`
    if (!/^(leader|follower|(pre-)?candidate)$/.test(view.role)) return `${name} no member`
    return `${name} ${view.role}${hasTerms ? `, term ${view.term}` : ''}`
  })
}

/** Maps the page's status labels to the values of `rolesOf`. */
const STATUS_ALIASES: Readonly<Record<string, string>> = {
  starting: 'no member',
  'discovering peers': 'no member',
  joining: 'no member',
}

async function rolesShown(page: Page): Promise<readonly string[]> {
  const labels = await page
    .locator('.stage [role=button]')
    .evaluateAll((marks) => marks.map((state) => state.getAttribute('aria-description') ?? ''))
  return labels.map((label) => {
    const [name, status = '', note = ''] = label.split(', ')
    return `${name} ${STATUS_ALIASES[status] ?? status}${note.startsWith('term') ? `, ${note}` : ''}`
  })
}

function registryKeys(simulation: Simulation): readonly string[] {
  const { hasState = false, entries = [] } = simulation.registry() ?? {}
  const addresses = entries.map(({ url }) => url.replace('http://', ''))
  return [...(hasState ? ['_state'] : []), ...addresses].sort()
}

test.each([
  ['new-cluster', 'm1, off, boots at 0 s', false],
  // A lesson whose first paragraph is collapsed opens after the boot.
  ['reboot-leader', 'm1, leader, term 2', true],
])(
  'matches the simulator in roles, registry and journal at every step: %s',
  async (name, opening, hasJournal) => {
    const { page } = await openPage(browser, `#s=${name}&w=cluster`)
    const scenario = scenarioOf(name)
    const { startUs } = scenario
    const run = runScenario(scenario)
    const simulation = Simulation.start(scenario)
    const hasTerms = await page.evaluate<boolean>('etcdsim.currentRun.value.playback.hasTerms')
    expect(await page.getByTestId('m1').getAttribute('aria-description')).toBe(opening)
    expect((await page.locator('.journal li').count()) > 0).toBe(hasJournal)

    for (const { step, ask } of scenario.narration.steps) {
      // A question has a frame of its own.
      await press(page, 'ArrowRight', ask ? 2 : 1)
      const { t, seq, focus } = await currentFrame(page)
      simulation.runUntil(t)

      expect(await rolesShown(page), `stage at step ${step}`).toEqual(rolesOf(simulation, hasTerms))
      const rows = await page.locator('.stage .row text:first-child').allTextContents()
      expect(rows.sort(), `list at step ${step}`).toEqual(registryKeys(simulation))
      const match = { units: ['etcd'], identifiers: [], executables: [], pids: [] }
      const printed = journalEntries(run.trace, { startUs, machine: focus, match })
      const isLast = await page.evaluate<boolean>(
        'etcdsim.cursor.value === etcdsim.currentRun.value.playback.frames.length - 1',
      )
      const lines = printed.filter((line) => isLast || line.seq <= seq)
      const folds = page.getByRole('button', { name: /similar lines/ })
      for (const fold of (await folds.all()).toReversed()) await fold.dispatchEvent('click')
      const pastLines = page.locator('.journal li button > span')
      const texts = await pastLines.allTextContents()
      expect(texts, `journal at step ${step}`).toHaveLength(lines.length)
      for (const [position, { line }] of lines.entries()) {
        const summary = summarizeJsonLogLine(line.slice(line.indexOf(': ') + 2))
        expect(summary ?? line).toContain(texts[position])
      }
    }
  },
)

/** Steps through every frame and returns the HTML of each. */
async function walk(page: Page): Promise<readonly string[]> {
  const { length } = await page.evaluate<readonly unknown[]>(
    'etcdsim.currentRun.value.playback.frames',
  )
  const looks = [await pageHtml(page)]
  while (looks.length < length) {
    await press(page, '.')
    looks.push(await pageHtml(page))
  }
  return looks
}

test('renders a frame identically however it is reached', async () => {
  const { page } = await openPage(browser)
  const forward = await walk(page)
  const back = [await pageHtml(page)]
  while (back.length < forward.length) {
    await press(page, ',')
    back.unshift(await pageHtml(page))
  }
  expect(back).toEqual(forward)

  const lanes = await page.locator('.lanes').boundingBox()
  const slider = page.getByRole('slider', { name: 'Playback position' })
  const navigations = fc.record({
    isPointer: fc.boolean(),
    percent: fc.integer({ min: 0, max: 100 }),
    start: fc.constantFrom('Home', 'End', 'PageUp', 'PageDown'),
    key: fc.constantFrom('ArrowLeft', 'ArrowRight'),
    times: fc.nat({ max: 5 }),
  })
  const visited = new Set<number>()
  for (const { isPointer, percent, start, key, times } of fc.sample(navigations, {
    seed: 19,
    numRuns: 50,
  })) {
    await goToEnd(page)
    if (isPointer && lanes !== null) {
      await page.mouse.click(lanes.x + (percent / 100) * (lanes.width - 1), lanes.y + 40)
    } else {
      await slider.focus()
      await press(page, start)
      await press(page, key, times)
    }
    const { cursor } = await shownRun(page)
    visited.add(cursor)
    expect(await pageHtml(page)).toBe(forward[cursor])
  }
  expect(visited.size).toBeGreaterThan(15)

  for (const cursor of [...visited].slice(0, 3)) {
    const seqs = await page.evaluate<number[]>(
      'etcdsim.currentRun.value.playback.frames.map(({ seq }) => seq)',
    )
    const seq = seqs[cursor] ?? 0
    const fresh = await openPage(browser, `#s=new-cluster&c=${seq}&f=${cursor - seqs.indexOf(seq)}`)
    expect(await pageHtml(fresh.page)).toBe(forward[cursor])
    await fresh.page.context().close()
  }
})

test('keeps the original run when a fault is injected, and restores it on undo', async () => {
  const { page } = await openPage(browser)
  await goToStep(page, 5)
  const before = { ...(await shownRun(page)), html: await pageHtml(page) }
  const { t } = await currentFrame(page)
  const lastOf = (signal: string): Promise<unknown> =>
    page.evaluate(`etcdsim.${signal}.value.playback.frames.at(-1)`)
  const last = await lastOf('currentRun')

  await press(page, 'b')
  await page.getByRole('button', { name: 'Other faults' }).click()
  await page.getByRole('button', { name: 'm2 is partitioned' }).click()
  await settled(page)

  expect(await page.locator('.chip').textContent()).toContain('m2 is partitioned at')
  expect(await lastOf('baselineRun')).toEqual(last)
  expect(await page.evaluate('etcdsim.baselineRun.value.fingerprint')).toBe(before.fingerprint)
  expect((await shownRun(page)).fingerprint).not.toBe(before.fingerprint)

  const scenario = scenarioOf('new-cluster')
  const fork = Simulation.start(scenario)
  fork.runUntil(t)
  fork.applyAction({ kind: 'partition', groups: [['m2'], ['m1', 'm3', 'discovery']] })
  fork.runUntil(scenario.endsAt)
  const first = firstDivergence(runScenario(scenario).trace, fork.trace)?.right?.t ?? 0
  await page.getByRole('tab', { name: 'Compare' }).click()
  await page.getByRole('button', { name: 'First visible difference at' }).click()
  expect((await currentFrame(page)).t).toBe(first)

  await page.getByRole('button', { name: 'Undo' }).click()
  await settled(page)
  await page.getByRole('tab', { name: 'Journal' }).click()
  expect({ ...(await shownRun(page)), html: await pageHtml(page) }).toEqual(before)
})

/** Page script: the highlighted lines, and the current frame's event range (exclusive start, inclusive end). */
const MARKED = `({
  marked: [...document.querySelectorAll('.journal [aria-current=step] button')]
    .map((line) => Number(line.dataset.event)),
  shown: [etcdsim.cursor.value - 1, etcdsim.cursor.value]
    .map((at) => etcdsim.currentRun.value.playback.frames[at]?.seq ?? 0),
})`

test('seeks to and highlights each journal line and message when clicked', async () => {
  const { page } = await openPage(browser)
  const follow = async (): Promise<number> => {
    const events = await page
      .locator('.journal button')
      .evaluateAll((lines) => lines.map((line) => Number(line.getAttribute('data-event'))))
    // Backwards, because seeking to a line hides the later ones.
    for (const event of events.toReversed()) {
      await page.locator(`.journal [data-event="${event}"]`).click()
      const { marked, shown } = await page.evaluate<Record<'marked' | 'shown', number[]>>(MARKED)
      expect(marked).toEqual([event])
      expect(event).toBeGreaterThan(shown[0] ?? 0)
      expect(event).toBeLessThanOrEqual(shown[1] ?? 0)
    }
    return events.length
  }

  for (const machine of ['1', '2', '3']) {
    await goToEnd(page)
    await press(page, machine)
    expect(await follow()).toBeGreaterThan(5)
  }
  await goToEnd(page)
  await page.getByRole('tab', { name: 'Messages' }).click()
  expect(await follow()).toBeGreaterThan(15)
})

test('names the machine beside a member ID, and has a legend and a link to its guide', async () => {
  const { page } = await openPage(browser, '#s=leader-partition')
  await goToEnd(page)
  await press(page, '2')
  const ownId =
    "[...document.querySelectorAll('.journal li')].findLast((line) => / became leader/.test(line.textContent)).querySelector('.id')"

  expect(await page.evaluate(`getComputedStyle(${ownId}, '::after').content`)).toContain('m2')
  expect(await page.locator('.lane-legend text').allTextContents()).toContain('(pre-)candidate')
  expect(await page.locator('.header').textContent()).toMatch(/^etcdsim/)
  const guide = await page.getByRole('link', { name: 'Docs' }).getAttribute('href')
  expect(readFileSync(new URL(guide ?? ''), 'utf8')).toMatch(/^# Explore a run in the playground/)
})

interface Entry {
  readonly key: string
  readonly expiration: string
  readonly ttl: number
}

/** Gets the discovery URL in a fork. Entries are sorted by key, because etcd 0.4 returns them unordered. */
function curl(simulation: Simulation): unknown {
  const fork = simulation.fork()
  const url = `https://discovery.etcd.io/${fork.scenario.token}`
  const call = { id: 'probe', from: 'operator', method: 'GET', url, headers: [], body: '' } as const
  fork.applyAction({ kind: 'request', ...call, redirects: 3, timeoutUs: seconds(5) })
  let body = ''
  fork.on('client.responded', ({ event }) => (body = event.id === 'probe' ? event.body : body))
  fork.runUntil(() => body !== '')
  return sorted(body)
}

function sorted(body: string): { readonly node: { readonly nodes: readonly Entry[] } } {
  const response: { readonly node: { readonly nodes: readonly Entry[] } } = JSON.parse(body)
  const nodes = [...response.node.nodes].sort((a, b) => (a.key < b.key ? -1 : 1))
  return { ...response, node: { ...response.node, nodes } }
}

test('shows the same registry as a GET of the discovery URL, including TTLs and expiry', async () => {
  const { page } = await openPage(browser, '#s=ttl-expiry')
  const simulation = Simulation.start(scenarioOf('ttl-expiry'))
  await page.getByRole('tab', { name: 'Registry' }).click()
  const counts: number[] = []

  for (const { step, ask } of simulation.scenario.narration.steps) {
    await page.getByRole('button', { name: /^Next step/ }).click()
    if (ask) await page.getByRole('button', { name: /^Find out/ }).click()
    const { t } = await currentFrame(page)
    simulation.runUntil(t)
    const shown = sorted((await page.getByTestId('registry').textContent()) ?? '')
    expect(shown, `step ${step}`).toEqual(curl(simulation))
    const now = simulation.scenario.startUs + t
    for (const { expiration, ttl } of shown.node.nodes) {
      expect(ttl).toBe(Math.ceil((Date.parse(expiration) * 1000 - now) / 1e6))
    }
    counts.push(shown.node.nodes.length)
  }

  expect(counts).toEqual([3, 3, 3, 3, 2])
})

test('keeps the step and the selected machine when switching the etcd version', async () => {
  const { page } = await openPage(browser, '#s=fourth-machine-becomes-proxy')
  const m4 = page.getByTestId('m4')
  const step = page.locator('.steps [aria-current=step]')
  await press(page, 'ArrowRight', 3)
  await press(page, '4')
  expect(await m4.getAttribute('aria-description')).toContain('proxy')

  await page.getByRole('button', { name: 'Open 0.4 variant' }).click()
  await settled(page)
  expect(await step.textContent()).toBe('3')
  expect(await m4.getAttribute('aria-pressed')).toBe('true')
  await goToEnd(page)
  expect(await m4.getAttribute('aria-description')).toContain('follower')

  await page.getByRole('button', { name: 'Open 3.5 variant' }).click()
  await settled(page)
  expect(await page.evaluate('etcdsim.runSpec.value.scenarioName')).toBe(
    'fourth-machine-becomes-proxy',
  )
})

test('partitions and heals links by keyboard, including one-way partitions', async () => {
  const { page } = await openPage(browser)
  await goToEnd(page)
  await page.keyboard.press('v')
  const votes = page.getByTestId('quorum')
  const links = (): Promise<string[]> => page.locator('.reachability tbody tr').allInnerTexts()
  const act = async (...keys: readonly string[]): Promise<string> => {
    for (const key of keys) await press(page, key)
    await settled(page)
    return (await links()).map((row) => row.replace(/\s|m\d/g, '')).join(' ')
  }
  const isolatedGroups = page.locator('.partition')

  await press(page, 'b')
  await showMoreFaults(page)
  await page.getByRole('tab', { name: 'Network' }).focus()
  await press(page, 'Tab', 2)

  expect(await act('Space')).toBe('✕● ✕● ●●')
  expect([await isolatedGroups.count(), await page.locator('.blocked-link').count()]).toEqual([
    0, 1,
  ])
  expect(await votes.innerText()).toBe('m1, m2, m3: has quorum 2 of 3')

  expect(await act('ArrowRight', 'Shift+Space')).toBe('✕✕ ✕● ●●')
  expect(await isolatedGroups.count()).toBe(1)
  expect(await votes.innerText()).toBe('m2, m3: has quorum 2 of 3\nm1: lacks quorum 2 of 3')

  expect(await act('Space')).toBe('✕● ✕● ●●')
  expect(await act('ArrowLeft', 'Space')).toBe('●● ●● ●●')
  expect([await isolatedGroups.count(), await page.locator('.blocked-link').count()]).toEqual([
    0, 0,
  ])
  expect(await votes.innerText()).toBe('m1, m2, m3: has quorum 2 of 3')
})
