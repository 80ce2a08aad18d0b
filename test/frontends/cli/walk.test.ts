import { stripVTControlCharacters } from 'node:util'
import { describe, expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { etcdsim } from './run-cli.ts'

describe('walk', () => {
  test('respects --width and --ascii, and prints no colors to a pipe', async () => {
    const { code, out } = await etcdsim('walk', 'new-cluster', '--width', '60', '--ascii')

    expect(code).toBe(0)
    // A command is never wrapped.
    const isTooWide = (line: string) => line.length > 60 && !line.includes(' etcdsim ')
    expect(out.split('\n').filter((line) => isTooWide(line) || /[^ -~]/.test(line))).toEqual([])
  })

  longTest('--color always adds colors without changing the text', async () => {
    const plain = await etcdsim('walk', 'new-cluster')
    const colored = await etcdsim('walk', 'new-cluster', '--color', 'always')

    expect(colored.out).not.toBe(plain.out)
    expect(stripVTControlCharacters(colored.out)).toBe(plain.out)
  })

  longTest('--explain adds explanations to the walkthrough', async () => {
    const plain = await etcdsim('walk', 'new-cluster')
    const explained = await etcdsim('walk', 'new-cluster', '--explain')

    expect(explained.out.length).toBeGreaterThan(plain.out.length)
  })
})
