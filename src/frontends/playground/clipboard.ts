/**
 * Copies text, and returns true. A page on plain HTTP has no `navigator.clipboard`, and a browser may
 * refuse it: the text is then shown for the user to copy.
 */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    const fill = (event: ClipboardEvent): void => {
      event.clipboardData?.setData('text/plain', text)
      event.preventDefault()
    }
    addEventListener('copy', fill)
    const isCopied = document.execCommand('copy')
    removeEventListener('copy', fill)
    if (!isCopied) prompt('Copy this text:', text)
    return isCopied
  }
}
