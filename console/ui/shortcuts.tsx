// The dialog that lists the keyboard shortcuts.
import type { JSX } from 'view'
import { Dialog } from './lib/dialog'
import type { Page } from './routes'

export function ShortcutsDialog({ pages, close }: { pages: Page[]; close: () => void }): JSX.Element {
  const keys = [
    ['/', 'search'],
    ['j k', 'next, previous'],
    ['Enter', 'open'],
    ['x', 'select'],
    ['l', 'live'],
    ['r', 'replay the message'],
    ['J K', 'older, newer message'],
    ...pages.map(p => ['g ' + p.key, p.word])
  ]
  return (
    <Dialog title="Keyboard shortcuts" close={close}>
      <dl class="keys">
        {keys.map(([k, word]) => (
          <div key={k}>
            <dt>
              {k!.split(' ').map(x => (
                <kbd key={x}>{x}</kbd>
              ))}
            </dt>
            <dd>{word}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  )
}
