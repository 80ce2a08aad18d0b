import { type Signal, useSignal } from '@preact/signals'
import type { RefObject } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'

/** Width and height of an element in whole pixels. */
export interface Size {
  readonly width: number
  readonly height: number
}

/** Tracks the size of an element. The size is null until the first layout. */
export function useSize<E extends Element>(): [RefObject<E | null>, Signal<Size | null>] {
  const element = useRef<E | null>(null)
  const size = useSignal<Size | null>(null)
  useLayoutEffect(() => {
    const { current } = element
    if (current === null) return undefined
    const measure = (): void => {
      const { width, height } = current.getBoundingClientRect()
      const { value } = size
      const next = { width: Math.round(width), height: Math.round(height) }
      if (value?.width !== next.width || value.height !== next.height) size.value = next
    }
    measure()
    const observer = new ResizeObserver(measure)
    observer.observe(current)
    return () => observer.disconnect()
  }, [size])
  return [element, size]
}
