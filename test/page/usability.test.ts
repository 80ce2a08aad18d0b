import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser, Locator, Page } from '../../scripts/tools/playwright.ts'
import { sharp } from '../../scripts/tools/sharp.ts'
import { runScenario } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'
import {
  choose,
  FOCUSED,
  goToEnd,
  openPage,
  saveBy,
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

const PHONE = { width: 390, height: 844 }
const CLIPBOARD = { permissions: ['clipboard-read', 'clipboard-write'] }
const copied = (page: Page): Promise<string> => page.evaluate('navigator.clipboard.readText()')

/** Page script: the focused element's name, or `unseen: ...` if it is off screen or has no focus ring. */
const VISIBLE_FOCUS = `(() => {
  const one = document.activeElement
  const { width, height, top, bottom } = one.getBoundingClientRect()
  const isInside = width > 0 && height > 0 && bottom > 0 && top < innerHeight
  const rings = [one, one.querySelector('.box'), one.closest('.lanes')].filter((ring) => ring !== null)
  const hasRing = rings.some((ring) => getComputedStyle(ring).outlineStyle !== 'none')
  return isInside && hasRing ? ${FOCUSED} : 'unseen: ' + one.outerHTML.slice(0, 200)
})()`

test('keeps focus visible while injecting a fault and copying the link by keyboard', async () => {
  const { page, errors } = await openPage(browser, '', CLIPBOARD)
  const expectVisibleFocus = async (): Promise<void> => {
    await page.waitForFunction(`${FOCUSED} !== 'nothing'`)
    expect(await page.evaluate(VISIBLE_FOCUS)).not.toMatch(/^unseen|^nothing/)
  }

  await choose(page, 'Three machines bootstrap a cluster')
  await expectVisibleFocus()
  await choose(page, 'Three machines bootstrap a cluster')
  await settled(page)
  await expectVisibleFocus()
  await goToEnd(page)
  await choose(page, 'm2, follower')
  await expectVisibleFocus()
  expect(await page.getByTestId('m2').getAttribute('aria-pressed')).toBe('true')
  await choose(page, 'Inject a fault')
  await expectVisibleFocus()
  await choose(page, 'Other faults')
  await expectVisibleFocus()
  await choose(page, 'm2 is partitioned')
  await settled(page)
  await expectVisibleFocus()
  await choose(page, 'Copy link')
  await page.getByRole('button', { name: 'Copied' }).waitFor()
  expect(decodeURIComponent(String(await copied(page)))).toMatch(
    /#p=1.7&s=new-cluster&steps=\[\{"at":"[\d.]+s","isolate":"m2"\}\]&c=\d+/,
  )

  for (let stop = 0; stop < 60; stop += 1) {
    await page.keyboard.press('Tab')
    // After the last element, focus moves to the browser's own UI.
    if ((await page.evaluate(FOCUSED)) !== 'nothing') await expectVisibleFocus()
  }
  expect(errors).toEqual([])
})

/** Page script: dispatches every key and returns those that the page handles. */
const HANDLED_KEYS = `(async () => {
  const signs = Array.from({ length: 95 }, (_, code) => String.fromCharCode(32 + code))
  const named = ['ArrowRight', 'ArrowLeft', 'ArrowUp', 'ArrowDown', 'Home', 'End', 'PageUp', 'PageDown',
    'Escape', 'Enter', 'Tab', 'Backspace', 'Delete', 'Insert', 'F1']
  const taken = []
  for (const key of [...signs, ...named]) {
    const event = new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true })
    if (!document.body.dispatchEvent(event)) taken.push(key)
    await new Promise(requestAnimationFrame)
    document.querySelector('dialog[open] .close')?.click()
    await new Promise(requestAnimationFrame)
  }
  return taken
})()`

const KEY_NAMES: Readonly<Record<string, readonly string[]>> = {
  PgDn: ['PageDown'],
  PgUp: ['PageUp'],
  '→': ['ArrowRight'],
  '←': ['ArrowLeft'],
  Space: [' '],
  Esc: ['Escape'],
  '1 to 9': [...'123456789'],
}

test('lists every shortcut in the help and disables shortcuts in text fields', async () => {
  const { page, errors } = await openPage(browser, '#s=thirty-machines', CLIPBOARD)
  const handled = await page.evaluate<string[]>(HANDLED_KEYS)
  await settled(page)
  await page.keyboard.press('?')
  const baseline = await page.locator('dialog dt').allTextContents()
  await page.keyboard.press('Escape')
  await page.getByRole('button', { name: 'viewing as' }).click()

  const keys = baseline.flatMap((text) => text.split(/\s{2,}/))
  const named = keys.flatMap(
    (key) => KEY_NAMES[key] ?? [key.length === 1 ? key.toLowerCase() : key],
  )
  expect(handled.toSorted()).toEqual(named.toSorted())

  await page.evaluate('etcdsim.seek(40)')
  const before = await shownRun(page)
  const field = page.getByRole('combobox', { name: 'Command on' })
  await field.focus()
  await page.keyboard.type('bly?12., ')
  expect(await field.inputValue()).toBe('bly?12., ')
  expect(await shownRun(page)).toEqual(before)
  expect(await page.locator('.choosing-fault, .chip, dialog[open]').count()).toBe(0)

  await page.getByTestId('m9').focus()
  for (let machine = 9; machine < 17; machine += 1) await page.keyboard.press('ArrowRight')
  await page.keyboard.press('Enter')
  expect(await page.getByRole('tabpanel').textContent()).toContain('m17 $ journalctl')
  expect(await shownRun(page)).toEqual(before)
  expect(errors).toEqual([])
})

/** Returns the percentage of pixels that differ clearly in brightness. */
async function pixelDifference(one: Locator, other: Locator): Promise<number> {
  const greyOf = async (icon: Locator): Promise<Buffer> =>
    sharp(await icon.screenshot())
      .removeAlpha()
      .greyscale()
      .raw()
      .toBuffer()
  const [left, right] = [await greyOf(one), await greyOf(other)]
  const different = left.filter((level, at) => Math.abs(level - (right[at] ?? 0)) > 48)
  return (different.length / left.length) * 100
}

const VISION_DEFICIENCIES = ['achromatopsia', 'deuteranopia', 'protanopia', 'tritanopia'] as const

test('distinguishes roles without colour and stops animating when paused', async () => {
  const { page } = await openPage(browser, '', { reducedMotion: 'no-preference' })
  const still = 'document.getAnimations().length === 0'

  await page.evaluate('etcdsim.seek(etcdsim.currentRun.value.playback.stops[1].last)')
  await page.keyboard.press('ArrowRight')
  await page.locator('.playing').waitFor()
  await page.locator('.playing').waitFor({ state: 'detached' })
  await page.waitForFunction(still)
  await page.emulateMedia({ reducedMotion: 'reduce' })
  for (let step = 3; step < 7; step += 1) {
    await page.keyboard.press('ArrowRight')
    expect(await page.evaluate(still)).toBe(true)
  }
  await goToEnd(page)
  expect(await page.locator('.machine .role').allTextContents()).toEqual([
    'leader',
    'follower',
    'follower',
  ])

  await page.keyboard.press('?')
  const icons = await page.locator('.legend svg').all()
  const alike: string[] = []
  const compare = async (how: string): Promise<void> => {
    for (const [position, icon] of icons.entries()) {
      const next = icons[position + 1]
      if (next === undefined) continue
      const difference = await pixelDifference(icon, next)
      if (difference < 4) alike.push(`${how}: mark ${position} and the next, ${difference} %`)
    }
  }
  const session = await page.context().newCDPSession(page)
  for (const type of VISION_DEFICIENCIES) {
    await session.send('Emulation.setEmulatedVisionDeficiency', { type })
    await compare(type)
  }
  await session.send('Emulation.setEmulatedVisionDeficiency', { type: 'none' })
  await page.emulateMedia({ forcedColors: 'active' })
  await compare('forced colours')
  expect(alike).toEqual([])
})

/** Page script: visible controls that are smaller than 44 pixels. */
const SMALL_TARGETS = `[...document.querySelectorAll('button, select, input, textarea, [role=button]')]
  .filter((one) => one.checkVisibility({ visibilityProperty: true, opacityProperty: true }))
  .filter((one) => {
    const { width, height } = one.getBoundingClientRect()
    return width < 44 || height < 44
  })
  .map((one) => one.outerHTML.slice(0, 120))`

test('keeps all touch targets at least 44 pixels in size on a phone', async () => {
  const { page, errors } = await openPage(browser, '#s=late-joiner', {
    ...CLIPBOARD,
    viewport: PHONE,
  })
  const small: string[] = []
  const checkTouchTargets = async (): Promise<void> => {
    small.push(...(await page.evaluate<string[]>(SMALL_TARGETS)))
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width)
  }
  await checkTouchTargets()
  await goToEnd(page)
  for (const fault of [/loses power$/, /is partitioned$/]) {
    await page.getByRole('button', { name: 'Inject a fault' }).click()
    await checkTouchTargets()
    await page.getByRole('button', { name: fault }).click()
    await settled(page)
    await checkTouchTargets()
  }

  const [stage, caption] = [page.locator('.stage svg'), page.getByTestId('caption')]
  const [above, below] = [await stage.boundingBox(), await caption.boundingBox()]
  expect(above?.height).toBeGreaterThan(300)
  expect((above?.y ?? 0) + (above?.height ?? 0)).toBeLessThanOrEqual(below?.y ?? 0)
  expect((below?.y ?? 0) + (below?.height ?? 0)).toBeLessThan(PHONE.height)

  await page.locator('.current-line').press('Enter')
  await page.waitForFunction(`${FOCUSED} === 'Journal'`)
  const tabs = page.getByRole('tab')
  expect(await tabs.count()).toBe(6)
  for (const tab of await tabs.all()) {
    await tab.click()
    await checkTouchTargets()
  }
  await page.keyboard.press('Escape')
  await page.locator('.current-line:focus').waitFor()

  await page.getByRole('button', { name: 'More' }).click()
  await checkTouchTargets()
  await page.getByRole('button', { name: 'Copy link' }).click()
  await page.getByRole('button', { name: 'Copied' }).waitFor()
  expect(decodeURIComponent(await copied(page))).toContain('"isolate":')
  for (const name of ['Save', 'Help']) {
    await page.getByRole('dialog').getByRole('button', { name }).click()
    await page.getByRole('dialog', { name }).waitFor()
    await checkTouchTargets()
    await page.getByRole('button', { name: 'Close' }).click()
    await page.getByRole('button', { name: 'More' }).click()
  }
  expect(small).toEqual([])
  expect(errors).toEqual([])
})

test('reopens a saved run with the same fingerprint and exports a self-contained SVG', async () => {
  const { page, errors } = await openPage(browser)
  await goToEnd(page)
  await page.keyboard.press('2')
  await page.keyboard.press('b')
  await page.getByRole('button', { name: 'Other faults' }).click()
  await page.getByRole('button', { name: 'm2 is partitioned' }).click()
  await settled(page)
  const { fingerprint } = await shownRun(page)
  await page.getByRole('button', { name: 'Save' }).click()
  const save = (name: RegExp): Promise<Buffer> => saveBy(page, name)
  const [yaml, svg] = [await save(/^Scenario/), (await save(/^SVG image/)).toString()]

  const other = await openPage(browser)
  const open = async (buffer: Buffer): Promise<void> => {
    await other.page.getByRole('button', { name: 'Three machines bootstrap' }).click()
    const coming = other.page.waitForEvent('filechooser')
    await other.page.getByRole('button', { name: 'Open a scenario or trace' }).click()
    await (await coming).setFiles({ name: 'mine.yaml', mimeType: 'text/yaml', buffer })
  }
  await open(Buffer.from('title: nothing else'))
  expect(await other.page.getByRole('alert').first().textContent()).toContain('Line 1')
  await open(yaml)
  await other.page.getByRole('alert').waitFor({ state: 'detached' })
  await settled(other.page)
  expect((await shownRun(other.page)).fingerprint).toBe(fingerprint)

  const faults = `(text) => {
    const drawn = new DOMParser().parseFromString(text, 'image/svg+xml')
    const wrong = [...drawn.querySelectorAll('parsererror, script, style, image, use, foreignObject')]
    return wrong.map(({ outerHTML }) => outerHTML)
  }`
  expect(await page.evaluate(`(${faults})(${JSON.stringify(svg)})`)).toEqual([])
  expect(svg.match(/url\((?!&quot;#hatch&quot;\)).*?\)|href/g)).toBeNull()
  expect([...errors, ...other.errors]).toEqual([])
})

test('compares the outcomes of two seeds', async () => {
  const { page } = await openPage(browser)
  const scenario = loadScenario('scenarios/new-cluster.yaml')
  const [baseline, reseeded] = [runScenario(scenario), runScenario({ ...scenario, seed: '2' })]

  await page.getByRole('button', { name: 'Inject a fault' }).click()
  await showMoreFaults(page)
  await page.getByRole('button', { name: 'Rerun with another seed' }).click()
  await settled(page)
  expect((await shownRun(page)).fingerprint).toBe(reseeded.fingerprint)
  await page.getByRole('tab', { name: 'Compare' }).click()

  await goToEnd(page)
  expect(await page.getByRole('tabpanel').textContent()).toMatch(
    /^The results .* are as in the original run\./,
  )

  await page.getByRole('button', { name: 'Undo: seed 2' }).click()
  await settled(page)
  expect((await shownRun(page)).fingerprint).toBe(baseline.fingerprint)
})

test('restores the selected machine and the viewpoint from a link', async () => {
  const { page } = await openPage(browser, '#s=split-brain', CLIPBOARD)
  for (let step = 0; step < 2; step += 1) await page.keyboard.press('ArrowRight')
  await page.keyboard.press('4')
  await page.keyboard.press('l')
  await page.locator('.chip.short').waitFor()
  await page.keyboard.press('2')
  await page.keyboard.press('y')
  await page.getByRole('button', { name: 'Copied' }).waitFor()
  const { hash } = new URL(await copied(page))

  const other = await openPage(browser, hash)
  await other.page.locator('.chip.short').waitFor()

  const snapshot = (one: Page) =>
    Promise.all([
      shownRun(one),
      one.locator('.stage').innerHTML(),
      one.locator('.dock').innerHTML(),
    ])
  expect(await snapshot(other.page)).toEqual(await snapshot(page))
  expect(await other.page.getByTestId('m2').getAttribute('aria-pressed')).toBe('true')
  expect(await other.page.locator('.chip.short').textContent()).toContain('viewing as m4')
})
