// Every page as every role, light and dark, wide and narrow, with texts of strangers that would be markup, addresses or
// commands if anything took them for that.
import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'
import { handler, long, lookAround, open, screens, start, twoScreens, until } from './inboxd.mjs'

const script = `"><img src=x onerror=alert(1)><script>alert(2)</script>`
const texts = [script, `javascript:alert(3)//'"\`$(touch x)`, '\u202egnp.exe <b>&amp;</b>', 'W'.repeat(2000)]
const longName = 'w'.repeat(63)

/** hostile fills an inboxd with such texts, wherever strangers or other operators can write. */
async function hostile(
  /** @type {import('node:test').TestContext} */ t,
  /** @type {import('./inboxd.mjs').Inboxd} */ inboxd
) {
  const secret = 'whsec_' + 'k'.repeat(24)
  const settings = {
    signature: { in: 'header:X-Signature' },
    message_id: ['{json:id}'],
    message_type: ['{json:type}'],
    ordering_key: ['{json:key}'],
    biz_key: { types: ['*'], from: ['{json:fact}'] }
  }
  await inboxd.call('POST', '/sources', { name: 'strangers', provider: 'hmac', secrets: [secret], settings })
  const down = await handler(t, () => [500, texts.join('\n')])
  await inboxd.call('POST', '/handlers', {
    name: 'down',
    url: down.url + encodeURIComponent(script),
    sources: ['strangers'],
    max_retry_count: 0,
    ordering: 'key'
  })
  await inboxd.call('POST', '/sources', { name: longName, provider: 'github', mock: true })
  await inboxd.call('POST', '/handlers', { name: longName, url: down.url, sources: ['*'], paused: true })
  const post = async (
    /** @type {string} */ body,
    signature = createHmac('sha256', secret).update(body).digest('hex')
  ) =>
    (
      await fetch(inboxd.public + '/in/strangers', {
        method: 'POST',
        headers: {
          'X-Signature': signature,
          'X-Note': script,
          'User-Agent': script,
          'Content-Type': 'application/json'
        },
        body
      })
    ).status
  for (const [i, text] of texts.entries()) {
    const short = text.slice(0, 500)
    const body = JSON.stringify({ id: short + i, type: short, key: short, fact: short + i, [text]: text, big: 1 })
    assert.equal(await post(body.replace('"big":1', '"big":12345678901234567890')), 200)
    assert.equal(await post(body, 'ab'.repeat(32)), 401)
  }
  await until(async () => (await inboxd.call('GET', '/stats')).backlog.manual_required.count === texts.length)
  const key = texts[3].slice(0, 500) // a later message of this key is held up
  assert.equal(await post(JSON.stringify({ id: 'later', type: key, key, fact: 'later' })), 200)
  await inboxd.call('POST', '/handlers/down/pause', { reason: script })
  const { items } = await inboxd.call('GET', '/deliveries?handler=down&status=MANUAL_REQUIRED')
  await inboxd.call('POST', `/deliveries/${items[3].id}/discard`, { claim_seq: items[3].claim_seq, reason: script })
  await inboxd.call('POST', `/deliveries/${items[2].id}/done`, { claim_seq: items[2].claim_seq, note: script })
  const job = { action: 'replay', filter: { handler: 'down', status: 'DISCARDED' }, reason: script, note: script }
  const { id } = await inboxd.call('POST', '/jobs', job)
  const long = [
    'messages/' + items[0].message,
    'messages?ordering_key=' + key,
    'handlers/' + longName,
    'sources/' + longName
  ]
  const tabs = ['handlers/down', 'sources/strangers'].flatMap(path => [path, path + '?tab=settings'])
  return [['messages/' + items[1].message, 'jobs/' + id, ...tabs], long]
}

/** An admin sees all that the others see. */
const screensOf = {
  admin: screens,
  operate: long ? twoScreens : [twoScreens[1]],
  read: long ? twoScreens : [twoScreens[0]]
}

/** visitAs checks every page that these roles see. */
export async function visitAs(/** @type {import('node:test').TestContext} */ t, /** @type {string[]} */ roles) {
  const inboxd = await start(t)
  const [details, long] = await hostile(t, inboxd)
  for (const role of roles) {
    const page = await open(t, inboxd, {
      token: await inboxd.token(role)
    })
    await page.locator('main h1').waitFor()
    const links = await page.locator('nav a').evaluateAll(all => all.map(a => a.getAttribute('href') ?? ''))
    assert.equal(links.length, role === 'admin' ? 11 : 9)
    for (const at of [...links, ...[...details, ...(role === 'admin' ? long : [])].map(path => '/console/' + path)]) {
      const name = `${role}-${at.replace('/console/', '').replace(/\W/g, '-').slice(0, 40) || 'overview'}`
      await t.test(name, async () => {
        await page.goto(at, { waitUntil: 'networkidle' })
        await page.locator('main h1').waitFor()
        for (const title of await page.locator('.problem').all())
          if ((await title.getAttribute('aria-expanded')) === 'false') await title.click()
        await lookAround(page, name, screensOf[role])
        assert.equal(await page.evaluate(() => document.images.length), 0, 'there is an image')
        assert.doesNotMatch(await page.locator('body').innerText(), /\u202e/, 'text is turned round')
        assert.doesNotMatch((await page.locator('main').textContent()) ?? '', /undefined|NaN|\[object /)
        assert.match(await page.title(), / – inboxd$/)
      })
    }
    await page.close()
  }
}
