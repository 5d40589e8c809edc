// What to mend, and how: the same as inboxd doctor prints.
import type { JSX } from 'view'
import type { Schemas } from './api'
import { Copy, capital, Mark } from './lib'

const tones = { error: 'bad', warning: 'warn', note: 'quiet' }

export function Findings({ items }: { items: Array<Schemas['Finding']> }): JSX.Element {
  return (
    <ul class="findings">
      {items.map(f => (
        <li key={[f.kind, f.source, f.handler, f.problem].join()}>
          <Mark tone={tones[f.severity]} word={capital(f.severity)} />
          <div>
            <b>{f.problem}</b>
            <p>{f.effect}</p>
            {f.commands.map(command => (
              <div key={command} class="command">
                <code>{command}</code> <Copy text={command} />
              </div>
            ))}
          </div>
        </li>
      ))}
    </ul>
  )
}
