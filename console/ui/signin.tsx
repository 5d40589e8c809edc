// Signing in, and the identity of the current user.
import { type JSX, useEffect, useRef, useState } from 'view'
import { ApiError, root, type Schemas, send } from './api'
import { ErrorBox } from './lib/page'
import { Reports } from './lib/reports-box'

export interface Me {
  identity: string // differs if the name or the rights differ
  name: string
  role: string
  everything: boolean // has access to all sources and handlers
  is: (role: string) => boolean // has that role or a higher one
  may: (role: string) => boolean // like is, but false on a read-only instance
  seesJobsOf: (actor: string | undefined) => boolean // a limited token sees only its own jobs
}

const roles = ['read', 'operate', 'admin']

function toMe(of: unknown): Me {
  const { name, role, sources, handlers, read_only } = of as Schemas['Identity']
  const is = (r: string) => roles.indexOf(r) <= roles.indexOf(role)
  const everything = sources.includes('*') && handlers.includes('*')
  const identity = JSON.stringify([name, role, sources, handlers])
  const seesJobsOf = (actor: string | undefined) => everything || actor === name
  return { identity, name, role, everything, is, seesJobsOf, may: r => is(r) && !read_only }
}

const trouble = (title: string, detail: string | undefined): ApiError =>
  new ApiError({ type: 'urn:inboxd:problem:unauthorized', status: 401, title, detail })

// enterWith checks the characters itself, because the browser refuses to send most others in a header.
async function enterWith(pasted: string): Promise<Me> {
  const token = pasted.trim()
  if (!/^[!-~]+$/.test(token))
    throw trouble(
      'This isn’t a token.',
      'A token has only Latin letters, digits and signs, and no spaces. Copy it again.'
    )
  return toMe(await send('post', '/session', { token }))
}

// The reasons why an OpenID sign-in can fail. inboxd adds one of these keys to the URL.
const refusals = new Map([
  ['state', 'The sign-in took too long or began in another window. Try again.'],
  ['provider', 'The provider refused the sign-in, or its response is invalid. See inboxd’s log for the reason.'],
  ['groups', 'None of your groups has a role here. Ask an admin.'],
  ['tries', 'Too many sign-ins from your address have failed. Wait a minute.'],
  ['database', 'The database is unavailable. Try again.']
])

// begin returns the signed-in user, or undefined. A one-time sign-in link ends in #once=TOKEN. Browsers don't send
// that fragment to servers, and begin removes it from the URL and the history before using it.
export async function begin(): Promise<Me | undefined> {
  const [, what, text = ''] = /^#(once|refused)=(.+)/.exec(location.hash) ?? []
  const place = sessionStorage.getItem('place')
  sessionStorage.removeItem('place')
  if (what !== undefined || place !== null) history.replaceState(null, '', place ?? location.pathname + location.search)
  const quietly = (e: ApiError) => {
    if (e.problem.status !== 401) throw e
  }
  const me = (await send('get', '/session').then(toMe).catch(quietly)) ?? undefined // preloaded by index.html
  if (what === 'refused' && me === undefined) throw trouble('You aren’t signed in.', refusals.get(text))
  if (what !== 'once') return me
  return await enterWith(text).catch((e: ApiError) => {
    quietly(e)
    if (me !== undefined) return me
    throw trouble('The link is no longer valid.', 'A sign-in link works once, within ten minutes.')
  })
}

export const Logo = (): JSX.Element => (
  <>
    <svg viewBox="0 0 20 20" aria-hidden="true">
      <path d="M2 11.5h4.6l1.4 2.6h4l1.4-2.6H18M2 11.5V17h16v-5.5M10 2v7M6.8 6L10 9.2L13.2 6" />
    </svg>
    inboxd
  </>
)

interface Props {
  enter: (who: Me) => void
  again: boolean // the session ended while a page was open; the page stays below
  provider: string | undefined // an OpenID provider's host
  error: ApiError | undefined
}

export function SignIn({ enter, again, provider, error }: Props): JSX.Element {
  const box = useRef<HTMLDialogElement>(null)
  const [failed, setFailed] = useState<ApiError>()
  useEffect(() => {
    box.current?.showModal()
    // While a page is open, an OpenID sign-in happens in another window. Check the session when the user returns.
    const back = () => {
      if (again)
        send('get', '/session').then(
          who => enter(toMe(who)),
          () => undefined
        )
    }
    addEventListener('focus', back)
    return () => removeEventListener('focus', back)
  }, [])
  const form = (
    <form
      onSubmit={e => {
        e.preventDefault()
        enterWith(new FormData(e.currentTarget).get('token') as string).then(enter, setFailed)
      }}
    >
      {again ? (
        <h2>Sign in again</h2>
      ) : (
        <h1 class="logo">
          <Logo />
        </h1>
      )}
      {again ? (
        <p>The session has ended, or its token was revoked. If you sign in as before, your unsaved input is kept.</p>
      ) : null}
      <ErrorBox error={failed ?? error} />
      <Reports inDialog={again} />
      {provider === undefined ? null : (
        <>
          <a
            class="button primary"
            href={root + '/sign-in'}
            target={again ? '_blank' : undefined}
            onClick={() => {
              if (!again) sessionStorage.setItem('place', location.pathname + location.search)
            }}
          >
            Sign in with {provider}
          </a>
          <p>or</p>
        </>
      )}
      {/* Password managers need a user name. */}
      <input name="username" autocomplete="username" value="inboxd" hidden />
      <label class="wide">
        Token
        <input
          name="token"
          type="password"
          required
          autofocus={provider === undefined}
          autocomplete="current-password"
          placeholder="inboxd_…"
        />
      </label>
      <button class={provider === undefined ? 'primary' : ''}>Sign in</button>
      <p>
        <small>
          No token yet? Run <code>inboxd tokens create NAME --role admin</code> on the server. An admin can create
          sources and handlers, and tokens with fewer rights.
        </small>
      </p>
    </form>
  )
  return again ? (
    // Reopen on Escape: otherwise the page would be unusable, with no way to sign in.
    <dialog ref={box} class="door" aria-label="Sign in again" onClose={e => e.currentTarget.showModal()}>
      {form}
    </dialog>
  ) : (
    <main class="door">{form}</main>
  )
}
