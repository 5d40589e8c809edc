// A walk through the whole console, for tests of a rule that every page and every dialog must follow. Pages and dialogs
// are found, not listed, so a new one is tested without anybody thinking of it.
//
//     const { inboxd, unlinked } = await filled(t)
//     const page = await open(t, inboxd, { token: await inboxd.token('admin') })
//     for await (const { name, box } of dialogsOf(page, await pagesOf(page, unlinked))) …
import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { handler, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'

/** @typedef {import('node:test').TestContext} Test */
/** @typedef {import('playwright-core').Page} Page */
/** @typedef {import('playwright-core').Locator} Locator */

/** localStripe returns a folder with Stripe's sheet, whose gap check asks a local server with an empty list. */
async function localStripe(/** @type {Test} */ t) {
  const list = await handler(t, () => [200, '{"data":[],"has_more":false}', { 'Content-Type': 'application/json' }])
  const sheet = await readFile(new URL('../../providers/sheets/stripe.yaml', import.meta.url), 'utf8')
  const local = sheet.replace('host: https://api.stripe.com', `host: ${list.url.slice(0, -1)}\n  rate: 1000`)
  assert.notEqual(local, sheet)

  const folder = await mkdtemp(join(tmpdir(), 'sheets-'))
  t.after(() => rm(folder, { recursive: true }))
  await writeFile(join(folder, 'stripe.yaml'), local)
  return folder
}

/**
 * filled starts an installation with something of every kind.
 *
 * - The source shop takes what `post` of shop.mjs sends. It has messages of the keys order-1 to order-3, and one
 *   quarantined request that would now be accepted.
 * - The source billing is Stripe's, with two secrets, an API key and one forged request.
 * - The handler books accepts everything of shop. stock answers 503, so each message of the type paid parks at once.
 *   mail is paused. app gets billing's events as the provider would send them.
 * - There is a finished job. One that runs would keep changing the installation, so there is none.
 *
 * `unlinked` has the pages that no link leads to, for pagesOf. `answers.stock` is what stock answers.
 */
export async function filled(/** @type {Test} */ t) {
  const inboxd = await start(t, '--providers-dir', await localStripe(t))
  const answers = { stock: /** @type {any} */ ([503, 'the stock is being moved']) }
  const books = await handler(t)
  const stock = await handler(t, () => answers.stock)
  const add = (name, url, more) => inboxd.call('POST', '/handlers', { name, url, sources: ['shop'], ...more })

  await shop(inboxd)
  const secrets = ['whsec_Zq3kT8vN1xLm5RbW7cYd2HfJ9sPa4GuE', 'whsec_Hn6wB2eR9tKc4VyM8aXs3DgL7pQf5JuZ']
  await inboxd.call('POST', '/sources', { name: 'billing', provider: 'stripe', secrets })
  await inboxd.call('PATCH', '/sources/billing', { api_key: 'rk_test_of_the_console' })
  await add('books', books.url)
  const parksAtOnce = { ordering: 'none', pass_rejected: false, max_retry_count: 0, breaker_failures: 0 }
  await add('stock', stock.url, { message_types: ['paid'], ...parksAtOnce })
  await add('mail', books.url + 'mail', { message_types: ['shipped'] })
  await add('app', books.url + 'app', { sources: ['billing'], as_provider: true })
  await inboxd.call('POST', '/handlers/mail/pause', { reason: 'the templates are being changed' })

  for (const [n, type] of ['paid', 'paid', 'paid', 'paid', 'shipped', 'viewed'].entries()) {
    await post(inboxd, { id: `evt_${n + 1}`, type, key: `order-${(n % 3) + 1}`, body: { email: 'ada@example.com' } })
  }
  await inboxd.send('billing')
  await inboxd.send('billing', '--forge') // last, because an accepted request would end its finding
  await quarantineGenuine(inboxd, 'evt_late')

  const parked = async () => (await inboxd.call('GET', '/deliveries?handler=stock&status=MANUAL_REQUIRED')).items
  await until(async () => (await parked()).length === 4 && books.received.length === 7)
  const [discarded, stillParked] = await parked()
  await inboxd.call('POST', `/deliveries/${discarded.id}/discard`, { claim_seq: discarded.claim_seq, reason: 'fraud' })

  const replay = more => inboxd.call('POST', '/jobs', { action: 'replay', reason: 'a test', ...more })
  const finished = await replay({ filter: { handler: 'books', message_type: 'viewed', status: 'DONE' } })
  await until(async () => (await inboxd.call('GET', '/jobs/' + finished.id)).status === 'done')
  await inboxd.token('read')

  const unlinked = [
    '/messages/' + stillParked.message,
    '/messages/' + discarded.message,
    '/messages?key=order-1',
    '/messages?text=ada@example.com',
    '/jobs/' + finished.id,
    '/start?source=billing'
  ]
  return { inboxd, books, stock, answers, unlinked }
}

/** quarantineGenuine leaves a request in shop's quarantine that verifying again would accept. */
export async function quarantineGenuine(/** @type {import('./inboxd.mjs').Inboxd} */ inboxd, /** @type {string} */ id) {
  const held = async () => (await inboxd.call('GET', '/quarantine?source=shop&limit=500')).items.length
  const before = await held()
  await inboxd.call('PATCH', '/sources/shop', { enabled: false })
  await assert.rejects(post(inboxd, { id, type: 'viewed' }))
  await until(async () => (await held()) > before)
  await inboxd.call('PATCH', '/sources/shop', { enabled: true })
}

/** @type {WeakMap<Page, { inFlight: Set<unknown>, begun: number, sent: number }>} */
const traffic = new WeakMap()

function trafficOf(/** @type {Page} */ page) {
  const known = traffic.get(page)
  if (known !== undefined) return known

  const seen = { inFlight: new Set(), begun: 0, sent: 0 }
  page.on('request', request => {
    if (request.isNavigationRequest()) seen.inFlight.clear()
    if (request.resourceType() !== 'eventsource') seen.inFlight.add(request)
    seen.begun++
    if (request.method() !== 'GET' || request.isNavigationRequest()) seen.sent++
  })
  page.on('requestfinished', request => seen.inFlight.delete(request))
  page.on('requestfailed', request => seen.inFlight.delete(request))
  traffic.set(page, seen)
  return seen
}

/** settle waits until the page has its answers and has shown them. It knows the requests since the first visit. */
export async function settle(/** @type {Page} */ page) {
  const seen = trafficOf(page)
  await until(async () => {
    if (seen.inFlight.size > 0) return false
    const before = seen.begun
    // An answer is rendered, and the effects of that may ask again. Each of these steps takes a task.
    await page.evaluate(async () => {
      for (let n = 0; n < 3; n++) await new Promise(done => requestAnimationFrame(() => setTimeout(done)))
    })
    return seen.begun === before
  })
}

/** visit loads a page, such as /handlers/books?tab=settings, and waits until it is complete. */
export async function visit(/** @type {Page} */ page, /** @type {string} */ at) {
  trafficOf(page)
  await page.goto('/console' + at)
  await page.locator('main h1').waitFor()
  await settle(page)
}

/** follow goes to a page as a link does, without a page load, and waits until it is complete. */
export async function follow(/** @type {Page} */ page, /** @type {string} */ at) {
  trafficOf(page)
  await page.locator('main#main').evaluate(clickLinks, [at])
  await settle(page)
}

/** enter is like visit, but takes a fraction of its time, because the document stays. */
export async function enter(/** @type {Page} */ page, /** @type {string} */ at) {
  trafficOf(page)
  // Leaving a page drops its state. A link to the current page makes the frame load its data again.
  await page.locator('main#main').evaluate(clickLinks, ['/nowhere', '/nowhere', at])
  await settle(page)
}

/** clickLinks runs in the page. */
async function clickLinks(/** @type {Element} */ _, /** @type {string[]} */ addresses) {
  for (const at of addresses) {
    const link = document.body.appendChild(Object.assign(document.createElement('a'), { href: '/console' + at }))
    link.click()
    link.remove()
    await new Promise(done => setTimeout(done))
  }
}

/** unfold opens what the page has folded: the rows of findings, the first row of a list, and all details. */
export async function unfold(/** @type {Page} */ page) {
  await page.evaluate(() => {
    const rows = [...document.querySelectorAll('main .problem'), document.querySelector('main .fold-row')]
    for (const row of rows) if (row?.ariaExpanded === 'false') /** @type {HTMLElement} */ (row).click()
  })
  await settle(page)
  await page.evaluate(() => {
    for (const details of document.querySelectorAll('details')) details.open = true
  })
}

/** kindOf is equal for addresses that differ only in a number or a filter. Each source and handler is its own kind. */
function kindOf(/** @type {string} */ at) {
  const { pathname, searchParams } = new URL(at, 'http://console')
  const tab = searchParams.has('show') ? 'settings' : searchParams.get('tab')
  return [pathname.replace(/\/\d+$/, '/N'), tab, searchParams.get('new')].join()
}

/** pagesOf returns the addresses of eachPage. */
export async function pagesOf(/** @type {Page} */ page, /** @type {string[]} */ unlinked = []) {
  const all = []
  for await (const at of eachPage(page, unlinked)) all.push(at)
  return all
}

/** eachPage shows one page of each kind that the menu leads to, by any links and tabs, and `unlinked`. */
export async function* eachPage(/** @type {Page} */ page, /** @type {string[]} */ unlinked = []) {
  const found = ['/', ...unlinked]
  const kinds = new Set(found.filter(at => !at.includes('?')).map(kindOf))
  for (const at of found) {
    await enter(page, at)
    const links = await page.locator('a[href^="/console/"]').evaluateAll(all => all.map(a => a.getAttribute('href')))
    for (const link of links) {
      const to = String(link).slice('/console'.length)
      if (!kinds.has(kindOf(to))) found.push(to)
      kinds.add(kindOf(to))
    }
    yield at
  }
}

/**
 * openersIn runs in the page. It names each button that opens a dialog or a form: those that end in an ellipsis, and the
 * actions of findings. A name has no numbers, because a test may change them. With `press`, it clicks that button.
 */
function openersIn(/** @type {string | undefined} */ press) {
  const names = []
  for (const button of document.querySelectorAll('main button:enabled')) {
    const label = button.textContent.trim()
    const isAction = button.matches('.next > button, .explanation > .buttons > button')
    const asksNothing = /^(Ping|(Show|Hide) details)/.test(label) || button.matches('.outcome ~ .next > button')
    const opens = label.endsWith('…') || (isAction && !asksNothing)
    if (!opens || !button.checkVisibility() || button.closest('dialog') !== null) continue

    const place = button.closest('[aria-label]:not(button)')?.ariaLabel
    const name = [place, label]
      .filter(Boolean)
      .join(': ')
      .replace(/\d[\d,]*\+?/g, 'N')
    if (name === press) return /** @type {HTMLElement} */ (button).click() ?? [name]
    names.push(name)
  }
  return press === undefined ? names : []
}

/** prepare shows a page with all its buttons. Some appear only after a dry run. */
async function prepare(/** @type {Page} */ page, /** @type {string} */ at) {
  await enter(page, at)
  await unfold(page)
  await page.locator('.recheck + button', { hasText: 'Verify again' }).evaluateAll(all => {
    for (const button of all) /** @type {HTMLElement} */ (button).click()
  })
  await settle(page)
}

/**
 * @typedef {object} Opened
 * @property {string} at the page
 * @property {string} name the page and the button, such as "/parked Discard…"
 * @property {Locator} box the dialog or the form
 * @property {Locator} submit its main button, which a dialog that only shows something lacks
 * @property {() => Promise<boolean>} reopen enters the page and opens it again; false if its button is gone
 */

/**
 * dialogsOf opens each dialog and form of these pages in turn. The caller may do anything with it. A button that the
 * caller's changes have removed is left out. Sources and handlers share their dialogs, so each appears for the first
 * that has it, unless `everywhere` is set. `only` selects by name, before anything is opened, and `sample` among
 * the selected ones.
 * @param {Page} page
 * @param {Iterable<string> | AsyncIterable<string>} pages
 * @param {{ everywhere?: boolean, only?: (name: string) => boolean, sample?: () => boolean }} options
 * @returns {AsyncGenerator<Opened>}
 */
export async function* dialogsOf(page, pages, { everywhere = false, only = () => true, sample = () => true } = {}) {
  const seen = new Set()
  const box = page.locator('dialog[open], main form:not([role=search], dialog form)').last()
  const submit = box.locator('button:not([type=button])').last()
  for await (const at of pages) {
    await prepare(page, at)
    const shared = everywhere ? at : at.replace(/^\/(sources|handlers|jobs|messages)\/[\w-]+/, '/$1/*')
    const hasOwnForm = await box.isVisible()
    const choosesProvider = await page.locator('.vendors').isVisible()
    const forms = hasOwnForm || choosesProvider ? ['form'] : []

    let isFresh = true
    for (const opener of [...(await page.evaluate(openersIn, undefined)), ...forms]) {
      const name = `${at} ${opener}`
      if (seen.has(shared + opener) || !only(name)) continue
      seen.add(shared + opener)
      if (!sample()) continue

      const reopen = async () => {
        if (!isFresh) await prepare(page, at)
        isFresh = false
        if (opener === 'form' && choosesProvider) await page.locator('.vendors button').first().click()
        if (opener !== 'form' && (await page.evaluate(openersIn, opener)).length === 0) return false
        await settle(page)
        assert.ok(await box.isVisible(), `${name} opens nothing`)
        return true
      }
      if (!(await reopen())) continue

      const { sent } = trafficOf(page)
      yield { at, name, box, submit, reopen }

      // Entering the page takes longer than closing a dialog that has sent nothing.
      const cancel = box.getByRole('button', { name: /^(Cancel|Close)$/ })
      isFresh = trafficOf(page).sent === sent && (await cancel.count()) === 1
      if (isFresh) await cancel.evaluate(button => /** @type {HTMLElement} */ (button).click())
      if (isFresh) await settle(page)
    }
  }
}
