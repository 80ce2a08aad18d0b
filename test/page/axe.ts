import { AxeBuilder } from '../../scripts/tools/axe.ts'
import type { Page } from '../../scripts/tools/playwright.ts'

/** Returns the page's accessibility violations, one line per element. */
export async function findAxeViolations(page: Page): Promise<readonly string[]> {
  const rules = { 'label-content-name-mismatch': { enabled: true } }
  const { violations } = await new AxeBuilder({ page }).options({ rules }).analyze()
  return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`))
}
