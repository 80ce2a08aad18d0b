/** What makes a mark look as it does; a file has no style sheet. */
const LOOKS = [
  ...['display', 'fill', 'stroke', 'stroke-width', 'stroke-dasharray', 'stroke-dashoffset'],
  ...['stroke-linecap', 'stroke-linejoin', 'opacity', 'font-family', 'font-size', 'font-weight'],
  ...['text-anchor', 'paint-order'],
]

/** The stage as it is shown now: an SVG that needs nothing else. */
export function stageAsSvg(): string {
  const shown = document.querySelector('.stage svg')
  if (shown === null) return ''
  const copy = shown.cloneNode(true)
  if (!(copy instanceof SVGSVGElement)) return ''
  const originals = [shown, ...shown.querySelectorAll('*')]
  for (const [position, element] of [copy, ...copy.querySelectorAll('*')].entries()) {
    const original = originals[position]
    if (original === undefined) continue
    const look = getComputedStyle(original)
    const style = LOOKS.map((name) => `${name}:${look.getPropertyValue(name)}`).join(';')
    element.setAttribute('style', style)
    for (const name of ['class', 'role', 'tabindex', 'data-testid', 'aria-pressed']) {
      element.removeAttribute(name)
    }
  }
  const paper = document.createElementNS('http://www.w3.org/2000/svg', 'rect')
  paper.setAttribute('width', '100%')
  paper.setAttribute('height', '100%')
  paper.setAttribute('fill', getComputedStyle(document.body).backgroundColor)
  copy.prepend(paper)
  copy.setAttribute('role', 'img')
  return new XMLSerializer().serializeToString(copy)
}

/** The same as a PNG, with two pixels for each of the page; null when the browser cannot draw it. */
export async function stageAsPng(): Promise<Blob | null> {
  const image = new Image()
  image.src = `data:image/svg+xml,${encodeURIComponent(stageAsSvg())}`
  await image.decode()
  const canvas = document.createElement('canvas')
  canvas.width = image.width * 2
  canvas.height = image.height * 2
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height)
  return new Promise((resolve) => canvas.toBlob(resolve))
}
