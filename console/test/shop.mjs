// A source that accepts any test message.
import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'

export const secret = 'the shop and the tests know it'

export const shop = (inboxd, name = 'shop') =>
  inboxd.call('POST', '/sources', {
    name,
    provider: 'hmac',
    secrets: [secret],
    settings: {
      signature: { in: 'header:X-Signature' },
      message_id: ['{header:X-Id}'],
      message_type: ['{json:type}'],
      ordering_key: ['{json:key}']
    }
  })

export async function post(inboxd, { id, type, key = '', body = {}, source = 'shop' }) {
  const text = JSON.stringify({ type, key, ...body })
  const answer = await fetch(`${inboxd.public}/in/${source}`, {
    method: 'POST',
    headers: {
      'Content-Type': 'application/json',
      'X-Id': id,
      'X-Signature': createHmac('sha256', secret).update(text).digest('hex')
    },
    body: text
  })
  assert.equal(answer.status, 200, await answer.text())
}
