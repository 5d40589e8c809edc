// A shop with handlers in each state, for pages that are looked at.
import { handler, until } from './inboxd.mjs'

/** @typedef {import('./inboxd.mjs').Inboxd} Inboxd */

/**
 * seed registers the sources shop and billing, and handlers: books takes everything, stock is down and has parked
 * deliveries, mail is paused. It returns once all deliveries have settled.
 * @param {import('node:test').TestContext} t
 * @param {Inboxd} inboxd
 */
export async function seed(t, inboxd, { messages = 12 } = {}) {
  const books = await handler(t)
  const stock = await handler(t, () => [503, 'the stock is being moved'])
  for (const name of ['shop', 'billing']) {
    await inboxd.call('POST', '/sources', { name, provider: 'stripe', secrets: ['whsec_' + name.padEnd(24, 'k')] })
  }
  const sources = ['shop']
  const quick = {
    ordering: 'none',
    pass_rejected: false,
    max_retry_count: 1,
    backoff_base: '10ms',
    backoff_cap: '20ms'
  }
  await inboxd.call('POST', '/handlers', { name: 'books', url: books.url, sources })
  await inboxd.call('POST', '/handlers', { name: 'stock', url: stock.url, sources, ...quick })
  await inboxd.call('POST', '/handlers', { name: 'mail', url: books.url + 'mail', sources })
  await inboxd.call('POST', '/handlers/mail/pause', { reason: 'the templates are being changed' })
  await inboxd.send('shop', '--count', String(messages))
  await inboxd.send('billing')
  await inboxd.send('shop', '--forge')
  await until(async () => {
    const { backlog } = await inboxd.call('GET', '/stats')
    return backlog.manual_required.count === messages && backlog.processing.count === 0
  })
  return { books, stock }
}
