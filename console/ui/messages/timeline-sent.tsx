// The body that inboxd built for an attempt, in a message's timeline.
import type { JSX } from 'view'
import { root, type Schemas } from '../api'
import { bytes } from '../lib/format'
import { Json } from './payload'

export function SentBody({ of: e }: { of: Schemas['Event'] }): JSX.Element {
  const text = e.sent_body ?? ''
  const size = e.sent_size ?? 0
  return (
    <details class="sent">
      <summary>Sent body, {bytes(size)}</summary>
      <div class="payload">
        <Json text={new TextEncoder().encode(text).length < size ? text + '…' : text} />
      </div>
      <a class="link" download href={`${root}/api/v1/deliveries/${e.delivery}/body?claim_seq=${e.claim_seq}`}>
        Download the whole body
      </a>
    </details>
  )
}
