// An OpenID provider for browser tests.
import { generateKeyPairSync, sign } from 'node:crypto'
import { handler } from './inboxd.mjs'

/**
 * provider signs everybody in as one person, on a page of another site. It is here for what only a browser shows:
 * which cookies come back. internal/gateway/oracle holds the protocol to a certified provider.
 */
export async function provider(t, person) {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const json = value => [200, JSON.stringify(value), { 'Content-Type': 'application/json' }]
  const part = value => Buffer.from(JSON.stringify(value)).toString('base64url')
  let nonce
  const { url } = await handler(t, request => {
    const { pathname, searchParams: asked } = new URL(request.url, url)
    if (pathname === '/keys') return json({ keys: [publicKey.export({ format: 'jwk' })] })
    if (pathname === '/ask') {
      nonce = asked.get('nonce')
      const back = `${asked.get('redirect_uri')}?code=1&state=${asked.get('state')}`
      return [200, `<a href="${back}">It is me</a>`, { 'Content-Type': 'text/html' }]
    }
    if (pathname === '/token') {
      const exp = Math.floor(Date.now() / 1000) + 600
      const signed = part({ alg: 'RS256' }) + '.' + part({ iss: url, aud: 'inboxd', sub: '1', exp, nonce, ...person })
      const id_token = signed + '.' + sign('sha256', Buffer.from(signed), privateKey).toString('base64url')
      return json({ access_token: 'unused', token_type: 'Bearer', id_token })
    }
    const authorization_endpoint = url.replace('127.0.0.1', 'inboxd.test') + 'ask'
    return json({ issuer: url, authorization_endpoint, token_endpoint: url + 'token', jwks_uri: url + 'keys' })
  })
  return url
}
