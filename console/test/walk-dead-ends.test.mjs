// No dead ends: for each role, every link leads to a page that exists, and every button that is offered can work.
import assert from 'node:assert/strict'
import { handler, open, until } from './inboxd.mjs'
import { newSample } from './sample.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'
import { dialogsOf, enter, filled, settle, unfold } from './walk.mjs'

/** @typedef {import('playwright-core').Page} Page */
/** @typedef {{ at: string, from: string }} Link */

const viewers = {
  'a reader': { role: 'read', scope: undefined },
  'an operator': { role: 'operate', scope: undefined },
  'an admin': { role: 'admin', scope: undefined },
  'a team’s admin': { role: 'admin', scope: { sources: ['shop', 'closed'], handlers: ['stock', 'old'] } }
}

/** withLeftovers adds what deletions leave: the messages, job and audit entries of a source and a handler. */
async function withLeftovers(t) {
  const { inboxd, unlinked } = await filled(t)
  const { url } = await handler(t, () => 500)
  const parksAtOnce = { ordering: 'none', pass_rejected: false, max_retry_count: 0, breaker_failures: 0 }
  await shop(inboxd, 'closed')
  await inboxd.call('POST', '/handlers', { name: 'old', url, sources: ['closed'], ...parksAtOnce })
  await post(inboxd, { id: 'evt_left', type: 'viewed', key: 'order-9', source: 'closed' })
  const having = status =>
    until(async () => (await inboxd.call('GET', `/deliveries?handler=old&status=${status}`)).items[0])
  await having('MANUAL_REQUIRED')
  const job = await inboxd.call('POST', '/jobs', { action: 'retry', filter: { handler: 'old' } })
  await until(async () => (await inboxd.call('GET', '/jobs/' + job.id)).outcome?.parked === 1)

  await inboxd.call('DELETE', '/handlers/old?discard_unfinished=true')
  await inboxd.call('DELETE', '/sources/closed')
  const { message } = await having('DISCARDED')
  const ofMessages = unlinked.filter(at => at.startsWith('/messages'))
  return { inboxd, starts: ['/', '/messages/' + message, '/messages?status=DISCARDED', ...ofMessages] }
}

const errorsOn = (/** @type {Page} */ page) => page.locator('.trouble[role=alert]:visible').allInnerTexts()

/** linksIn returns the console's addresses to which a page or a dialog links. */
async function linksIn(/** @type {import('playwright-core').Locator} */ box) {
  const hrefs = await box.locator('a[href^="/console/"]').evaluateAll(all => all.map(a => a.getAttribute('href')))
  return hrefs.map(href => String(href).slice('/console'.length))
}

/** shapeOf is equal for addresses that differ only in a number, or in the values of a list's filters. */
const shapeOf = (/** @type {string} */ at) => at.replace(/\b(?!tab=|new=)(\w+)=[^&]*/g, '$1').replace(/\d+/g, 'N')

/** crawl visits these links and all that they lead to, except the shapes in `seen`. It returns the dead ends. */
async function crawl(/** @type {Page} */ page, /** @type {Link[]} */ links, /** @type {Map<string, string>} */ seen) {
  const deadEnds = []
  for (const { at, from } of links) {
    if (seen.has(shapeOf(at))) continue
    seen.set(shapeOf(at), at)

    await enter(page, at)
    await unfold(page)
    const troubles = await errorsOn(page)
    // A role that may not use a page gets one of these instead.
    const refusal = page.getByRole('heading', { name: /^(No such page|No provider is connected)$/ })
    troubles.push(...(await refusal.allInnerTexts()))
    if (troubles.length > 0) deadEnds.push(`${from} links to ${at}: ${troubles.join('; ')}`)
    for (const to of await linksIn(page.locator('body'))) links.push({ at: to, from: at })
  }
  return deadEnds
}

/** confirm presses a dialog's button if it needs no input, and returns what is wrong with the dialog. */
async function confirm(/** @type {Page} */ page, /** @type {import('./walk.mjs').Opened} */ { box, submit }) {
  if ((await submit.count()) === 0) return await errorsOn(page)

  const { hasFields, isValid, saysWhy } = await box.evaluate(element => ({
    hasFields: element.querySelector(':is(input, select, textarea):enabled:not([name=reason])') !== null,
    isValid: element.querySelector(':invalid') === null,
    saysWhy: element.querySelector('.empty') !== null
  }))
  const isEnabled = await submit.isEnabled()
  if (!isEnabled && !hasFields && !saysWhy) return ['it can’t be confirmed: ' + (await box.innerText())]

  if (isEnabled && isValid) await submit.evaluate(button => /** @type {HTMLElement} */ (button).click())
  await settle(page)
  return await errorsOn(page)
}

// These remove what the other dialogs need, so one of each is confirmed last, in this order.
const removals = [/Erase…$/, /^\/handlers\/.*Delete.*…$/, /^\/sources\/.*Delete.*…$/]

/** inSafeOrder opens a sample of the pages' dialogs, and the removals last. It adds all their names to `offered`. */
async function* inSafeOrder(/** @type {Page} */ page, /** @type {string[]} */ pages, { sample, offered }) {
  const postponed = []
  const isHarmless = name => {
    offered.push(name)
    const removes = removals.some(removal => removal.test(name))
    if (removes) postponed.push(name)
    return !removes
  }
  yield* dialogsOf(page, pages, { only: isHarmless, sample })

  for (const removal of removals) {
    const last = postponed.find(name => removal.test(name))
    if (last !== undefined) yield* dialogsOf(page, [last.split(' ')[0]], { only: name => name === last })
  }
}

for (const [offset, [who, { role, scope }]] of Object.entries(viewers).entries())
  test(`every link leads to a page, and every button can work, for ${who}`, async t => {
    const { inboxd, starts } = await withLeftovers(t)
    const page = await open(t, inboxd, { token: await inboxd.token(role, scope), allow: /status of 4(04|09|22)/ })
    /** @type {Map<string, string>} */
    const seen = new Map()
    const firstLinks = starts.map(at => ({ at, from: 'the test' }))
    const deadEnds = await crawl(page, firstLinks, seen)
    for (const at of ['/parked', '/handlers/stock?tab=settings']) assert.ok(seen.has(at), `no link to ${at}`)
    assert.equal(seen.has('/jobs/N'), scope === undefined, 'only an unlimited token sees the jobs of others')

    // A filter doesn't change a page's dialogs, except for those of the lists that the walk starts with.
    const isUnfiltered = at => !at.includes('?') || /\?(tab|new)=\w+$/.test(at) || starts.includes(at)
    const pages = [...seen.values()].filter(isUnfiltered)
    const offered = []
    const linksOfDialogs = []
    for await (const dialog of inSafeOrder(page, pages, { sample: newSample(offset), offered })) {
      for (const at of await linksIn(dialog.box)) linksOfDialogs.push({ at, from: dialog.name })
      const troubles = await confirm(page, dialog)
      if (troubles.length > 0) deadEnds.push(`${dialog.name}: ${troubles.join('; ')}`)
    }
    deadEnds.push(...(await crawl(page, linksOfDialogs, seen)))

    t.diagnostic(`${seen.size} pages, ${offered.length} dialogs`)
    assert.deepEqual(deadEnds, [])
    const canRetry = offered.some(name => name.includes('Retry'))
    assert.equal(canRetry, role !== 'read', `the dialogs are ${offered}`)
  })
