// The modal dialog on which all others are built. api.ts uses it, so it must not import api.ts, even indirectly.
import { type ComponentChildren, type JSX, useLayoutEffect, useRef } from 'view'

interface DialogProps {
  title: string
  close: () => void // called after the dialog has closed
  closeLabel?: string
  closeIsPrimary?: boolean // closing is the recommended choice
  broad?: boolean
  button?: ComponentChildren // follows the close button in the footer
  onSubmit?: (e: SubmitEvent & { currentTarget: HTMLFormElement }) => void
  children?: ComponentChildren
}

// Dialog is a modal form with a title and a footer. Submitting closes it, unless onSubmit prevents that.
export function Dialog(p: DialogProps): JSX.Element {
  const box = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => box.current?.showModal(), [])
  return (
    <dialog ref={box} onClose={p.close} aria-label={p.title} class={p.broad ? 'broad' : undefined}>
      <form method="dialog" onSubmit={p.onSubmit}>
        <h2>{p.title}</h2>
        {p.children}
        <footer>
          <button type="button" class={p.closeIsPrimary ? 'primary' : undefined} onClick={() => box.current?.close()}>
            {p.closeLabel ?? 'Close'}
          </button>
          {p.button}
        </footer>
      </form>
    </dialog>
  )
}
