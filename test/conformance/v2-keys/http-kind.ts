import { type ServedWorld, serve } from '../../real/served-world.ts'
import type { ConformanceKind } from '../kind.ts'
import { playSequence } from './play.ts'
import type { Sequence } from './sequence.ts'
import { SCENARIO_NAME, ServedMember } from './served-member.ts'

let world: Promise<ServedWorld> | undefined

/** Replays the v2 API recordings over real HTTP against `etcdsim serve --speed manual`. */
export const v2KeysHttp = {
  extension: '.json',
  play(text: string): Promise<string | undefined> {
    world ??= serve(SCENARIO_NAME, '--speed', 'manual', '--ip-prefix', '127.77.3')
    const served = world
    return playSequence(JSON.parse(text) as Sequence, async (options) =>
      ServedMember.reset(await served, options),
    )
  },
  async close(): Promise<void> {
    const served = await world
    await served?.stop()
  },
} satisfies ConformanceKind
