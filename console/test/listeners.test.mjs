// Listeners on the page Handlers and in the audit log.
import { look, open, start } from './inboxd.mjs'
import { shop } from './shop.mjs'
import { test } from './suite.mjs'

test('a listener is shown until it stops', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await inboxd.call('POST', '/listeners', { name: 'laptop', sources: ['shop'], to: 'http://localhost:3000/hooks' })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers' })
  const row = page.getByRole('row', { name: /laptop.*localhost:3000\/hooks.*shop.*tests.*onnected/ })
  await row.waitFor()
  await look(page, 'listeners')

  await inboxd.call('DELETE', '/listeners/laptop')
  await row.waitFor({ state: 'detached' })
  await page.getByRole('link', { name: 'Audit' }).click()
  await page.getByRole('row', { name: /Listener \S+ deleted/ }).waitFor()
})
