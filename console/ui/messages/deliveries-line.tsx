// A message's deliveries in one line of a list, such as "5 done, billing 500".
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { count } from '../lib/format'
import { link } from '../lib/router'
import { hasFailed, Status, statuses } from '../lib/status'

type Delivery = Schemas['HandlerStatus']

const worstFirst = Object.keys(statuses)
const maxNamed = 2

const wordFor = (status: string): string =>
  status === 'FAILED' ? 'failed' : (statuses[status]?.[0] ?? status).toLowerCase()

// HandlersLine names the handlers of a message that has few. Otherwise it counts the delivered ones, names the worst of
// the others, and counts the rest.
export function HandlersLine({ of: m }: { of: Schemas['Message'] }): JSX.Element {
  const all = m.deliveries ?? []
  if (all.length <= maxNamed)
    return (
      <div class="handlers-line">
        {all.map(d => (
          <Named key={d.handler} of={d} withAnswer={all.length === 1 || d.status !== 'DONE'} />
        ))}
      </div>
    )

  const done = all.filter(d => d.status === 'DONE')
  const others = all.filter(d => d.status !== 'DONE')
  others.sort((a, b) => worstFirst.indexOf(a.status) - worstFirst.indexOf(b.status))
  const [worst] = others
  const named = worst !== undefined && (others.length === 1 || hasFailed(worst.status)) ? worst : undefined
  const rest = others.filter(d => d !== named)
  return (
    <div class="handlers-line">
      <Counted of={done} message={m.id} />
      {named === undefined ? null : <Named of={named} withAnswer />}
      <Counted of={rest} message={m.id} more={named !== undefined} />
    </div>
  )
}

const Named = ({ of: d, withAnswer }: { of: Delivery; withAnswer: boolean }): JSX.Element => (
  <a class="handler" href={link('/messages', { handler: d.deleted_handler ?? d.handler })}>
    <Status of={d.status} label={d.handler} />
    {withAnswer && d.response_status ? <code title="Last response status">{d.response_status}</code> : null}
  </a>
)

// Counted links to the message's page, which lists every delivery.
function Counted({ of, message, more }: { of: Delivery[]; message: string; more?: boolean }): JSX.Element | null {
  const [first] = of
  if (first === undefined) return null

  const isUniform = of.every(d => d.status === first.status)
  const text = more ? `+${count(of.length)}` : `${count(of.length)} ${isUniform ? wordFor(first.status) : 'others'}`
  const names = of.map(d => `${d.handler}: ${wordFor(d.status)}`).join('\n')
  return (
    <a class={statuses[first.status]?.[1]} href={link('/messages/' + message)} title={names}>
      {text}
      {more ? <span class="sr"> more</span> : null}
    </a>
  )
}
