// What contains an erasure's text or key, but isn't erased. The dialog and the result both show it.
import { Fragment, type JSX } from 'view'
import { call } from '../api'
import { count, plural } from '../lib/format'
import { link, navigate } from '../lib/router'
import { justAfter } from '../lib/time'
import { maxSelected } from './list'

export interface SparedNumbers {
  partial_matches?: number | undefined
  partial_messages?: string[] | undefined
  partial_requests?: string[] | undefined
  left_requests?: string[] | undefined
}

const shownRequests = 10

export function Spared({ of }: { of: SparedNumbers }): JSX.Element {
  const { partial_matches: partial = 0, partial_requests: requests = [], left_requests: left = [] } = of
  const messages = of.partial_messages?.slice(0, maxSelected) ?? []
  return (
    <>
      {left.length === 0 ? null : (
        <p>
          Not erased: {plural(left.length, 'quarantined request')} with the text or key, which the filter doesn’t
          select. Delete those that are the customer’s.
          <Requests numbers={left} />
        </p>
      )}
      {partial === 0 ? null : (
        <p>
          Not erased: {partial === 1 ? '1 match' : `${count(partial)} matches`} in which the text is only a part of a
          longer word, number or address.{' '}
          {messages.length === 0 ? null : (
            <a class="link" href={link('/messages', { messages: messages.join(), notices: 'true' })}>
              Show {plural(messages.length, 'message')}
            </a>
          )}
          <Requests numbers={requests} />
        </p>
      )}
    </>
  )
}

// showRequest opens the quarantine at one request. That page has no filter by number.
async function showRequest(id: string): Promise<void> {
  const { request } = await call('get', '/quarantine/{id}', { path: { id } })
  const source = request.deleted_source ?? request.source
  const filter = { source, from: request.received_at, to: justAfter(request.received_at) }
  navigate('/quarantine?' + new URLSearchParams(filter))
}

const Requests = ({ numbers }: { numbers: string[] }): JSX.Element => (
  <>
    {numbers.slice(0, shownRequests).map(id => (
      <Fragment key={id}>
        {' '}
        <button type="button" class="plain" onClick={() => showRequest(id)}>
          Show request {id}
        </button>
      </Fragment>
    ))}
    {numbers.length > shownRequests ? ' …' : null}
  </>
)
