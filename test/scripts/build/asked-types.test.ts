import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { askedTypes } from '../../../scripts/build/asked-types.ts'

const ENTRY = `export type { Fruit } from './fruit.ts';
export declare const basket: import("./bag.ts").Bag;
`
const FRUIT = `import type { Colour, Taste } from './sense.ts';
import { type Worm } from './worm.ts';
/** Grows. */
export interface Fruit {
    readonly colour: Colour;
    readonly [stone]: typeof seeds;
}
/** Names a Worm. */
declare const stone: unique symbol;
declare const seeds: 3;
/** Nobody can call it. */
export declare function eat(fruit: Fruit, worm: Worm): Taste;
export {};
`
const SENSE = `export type Taste = 'sweet';
export type Colour =
/** As grass. */
{
    readonly kind: 'green';
};
`

test('of modules of types there is left what somebody who imports an entry can come upon', () => {
  const folder = mkdtempSync(join(tmpdir(), 'asked-types-'))
  const files = {
    entry: ENTRY,
    fruit: FRUIT,
    sense: SENSE,
    bag: 'export type Bag = 1;\n',
    worm: '',
  }
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(folder, `${name}.d.ts`), text)
  const left = askedTypes([join(folder, 'entry.d.ts')])
  rmSync(folder, { recursive: true })

  expect(Object.fromEntries(left)).toEqual({
    [join(folder, 'entry.d.ts')]: ENTRY,
    [join(folder, 'bag.d.ts')]: files.bag,
    [join(folder, 'fruit.d.ts')]: FRUIT.replace('Colour, Taste', 'Colour')
      .replace(/import \{ type Worm.*\n/, '')
      .replace(/\/\*\* Nobody.*\n.*\n/, ''),
    [join(folder, 'sense.d.ts')]: SENSE.replace(/.*\n/, ''),
  })
})
