/** CSS properties to inline, because the exported file has no style sheet. */
const INLINED_PROPERTIES = [
  'display',
  'fill',
  'stroke',
  'stroke-width',
  'stroke-dasharray',
  'stroke-dashoffset',
  'stroke-linecap',
  'stroke-linejoin',
  'opacity',
  'font-family',
  'font-size',
  'font-weight',
  'text-anchor',
  'paint-order',
]

/** Returns the current stage as a self-contained SVG document. */
export function renderStageSvg(): string {
  const shown = document.querySelector('.stage svg')
  if (shown === null) return ''
  const copy = shown.cloneNode(true)
  if (!(copy instanceof SVGSVGElement)) return ''
  const originals = [shown, ...shown.querySelectorAll('*')]
  for (const [position, element] of [copy, ...copy.querySelectorAll('*')].entries()) {
    const source = originals[position]
    if (source === undefined) continue
    const computed = getComputedStyle(source)
    const style = INLINED_PROPERTIES.map(
      (name) => `${name}:${computed.getPropertyValue(name)}`,
    ).join(';')
    element.setAttribute('style', style)
    for (const name of ['class', 'role', 'tabindex', 'data-testid', 'aria-pressed']) {
      element.removeAttribute(name)
    }
  }
  const background = document.createElementNS('http://www.w3.org/2000/svg', 'rect')
  background.setAttribute('width', '100%')
  background.setAttribute('height', '100%')
  background.setAttribute('fill', getComputedStyle(document.body).backgroundColor)
  copy.prepend(background)
  copy.setAttribute('role', 'img')
  return new XMLSerializer().serializeToString(copy)
}

/** Renders the current stage as a PNG at twice its size. Returns null if encoding fails. */
export async function renderStagePng(): Promise<Blob | null> {
  const image = new Image()
  image.src = `data:image/svg+xml,${encodeURIComponent(renderStageSvg())}`
  await image.decode()
  const canvas = document.createElement('canvas')
  canvas.width = image.width * 2
  canvas.height = image.height * 2
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height)
  return new Promise((resolve) => canvas.toBlob(resolve))
}
