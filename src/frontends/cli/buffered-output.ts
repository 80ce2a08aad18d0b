/** Minimum size of a block, in characters. */
const BLOCK_SIZE = 65_536

/** Joins lines into large newline-terminated blocks, to reduce the number of write calls. */
export function* joinIntoBlocks(lines: Iterable<string>): Generator<string> {
  let block = ''
  for (const line of lines) {
    block += `${line}\n`
    if (block.length < BLOCK_SIZE) continue
    yield block
    block = ''
  }
  if (block !== '') yield block
}
