// The folded part of a form.
import { type ComponentChildren, type JSX, useLayoutEffect, useRef } from 'view'

interface Props {
  title: string
  hint?: string | undefined // what is inside, or its current value
  onOpen?: () => void
  children?: ComponentChildren
}

// Fold hides fields that few users need. It opens if one of them is invalid, because a browser can't point at a hidden
// field, and would then refuse the form without a word.
export function Fold({ title, hint, onOpen, children }: Props): JSX.Element {
  const fold = useRef<HTMLDetailsElement>(null)
  useLayoutEffect(() => {
    const element = fold.current!
    const open = () => element.setAttribute('open', '')
    element.addEventListener('invalid', open, { capture: true }) // the event doesn't bubble
  }, [])
  return (
    <details class="form-fold" ref={fold} onToggle={e => e.currentTarget.open && onOpen?.()}>
      <summary>
        {title} {hint ? <small>{hint}</small> : null}
      </summary>
      {children}
    </details>
  )
}
