// The entry point: sign-in, and the frame with the menu.
import { type JSX, render, useEffect, useRef, useState } from 'view'
import { type ApiError, failure, send } from './api'
import { subjectOf } from './health/finding-rows'
import { adopt, leave } from './identity'
import { checkDownloads } from './lib/download'
import { keepFocus } from './lib/focus'
import { count } from './lib/format'
import { keepFresh, outdate } from './lib/fresh'
import { useKeys } from './lib/keys'
import { useGet } from './lib/load'
import { ErrorBox, Loading } from './lib/page'
import { report, withdraw } from './lib/reports'
import { Reports, watchFailures } from './lib/reports-box'
import { link, navigate, useLocation } from './lib/router'
import { Theme, Times } from './preferences'
import { pages } from './routes'
import { ShortcutsDialog } from './shortcuts'
import { begin, Logo, type Me, SignIn } from './signin'
import { Start } from './start/start'

const NotFound = (): JSX.Element => (
  <>
    <header class="top">
      <h1>No such page</h1>
    </header>
    <p class="empty">This page doesn’t exist, or your role doesn’t allow it.</p>
  </>
)

// decoded keeps a part of an address as it is if its escapes aren't UTF-8. The page then finds no such name.
function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}

function signOut(): void {
  send('delete', '/session').then(leave, (e: ApiError) => {
    if (e.problem.status === 401) return leave() // the session has already ended
    withdraw(one => one.what === e)
    const what = failure('You may still be signed in.', 'Signing out failed. Sign out again when inboxd answers.')
    report({ what })
  })
}

function App({ me }: { me: Me }): JSX.Element {
  const { path, query } = useLocation()
  const stats = useGet('/stats', { query: { top: path === '/' ? undefined : 1 } }, path === '/' ? 5000 : 10000)
  const findings = useGet('/findings', {}, path === '/' ? 5000 : 15000)
  const [help, setHelp] = useState(false)
  const [menu, setMenu] = useState(false)
  const g = useRef(0)
  const seen = pages.filter(p => me.is(p.role ?? 'read') && (me.everything || p.everything !== true))
  useKeys({
    g: () => {
      g.current = Date.now()
    },
    '?': () => setHelp(true),
    ...Object.fromEntries(
      seen.map(p => [
        p.key,
        () => {
          if (Date.now() - g.current < 1500) navigate(p.path)
          g.current = 0
        }
      ])
    )
  })
  const page = seen.find(p => p.path === path || (p.path !== '/' && path.startsWith(p.path + '/')))
  const rest = page === undefined ? '' : decoded(path.slice(page.path.length + 1))
  useEffect(() => setMenu(false), [path])
  useEffect(() => () => withdraw(one => !one.lasting), [path]) // they were about the previous page
  const parked = stats.data?.backlog.manual_required
  const waits = parked === undefined || parked.count === 0 ? '' : count(parked)
  const urgent = findings.current?.items.filter(f => f.severity !== 'note')
  const checked = findings.data !== undefined || findings.error !== undefined
  const attention =
    urgent === undefined ? (checked ? '?' : '') : urgent.length === 0 ? '' : count(new Set(urgent.map(subjectOf)).size)
  useEffect(() => {
    // Keep the title and icon of a hidden tab up to date. Nothing else polls in a hidden tab.
    const timer = setInterval(() => document.hidden && findings.reload(), 60e3)
    return () => clearInterval(timer)
  }, [])
  useEffect(() => {
    document.title = `${attention && `(${attention}) `}${rest || (page?.word ?? 'Start')} – inboxd`
    document.querySelector<HTMLLinkElement>('link[rel=icon]')!.href = link(attention ? '/icon-parked.svg' : '/icon.svg')
  }, [path, attention])
  // The statistics omit disabled sources, but each disabled source has a finding.
  const none = stats.data?.sources.length === 0 && findings.data?.items.every(f => !f.source)
  const undecided = stats.data === undefined ? stats.error === undefined : stats.data.sources.length === 0 && !checked
  const refused = stats.data?.parking.reduce((n, p) => n + (p.place === 'quarantine' ? (p.count?.count ?? 0) : 0), 0)
  const badge: Record<string, string> = {
    '/': attention,
    '/parked': waits,
    '/quarantine': refused ? count(refused) : ''
  }
  return (
    <>
      <a class="skip" href="#main">
        Skip to content
      </a>
      <aside class={menu ? 'open' : ''}>
        <a class="logo" href={link('/')}>
          <Logo />
        </a>
        <button type="button" class="menu" aria-expanded={menu} onClick={() => setMenu(!menu)}>
          Menu
        </button>
        <nav aria-label="Pages">
          {seen.map(p => (
            <a key={p.path} href={link(p.path)} aria-current={page === p ? 'page' : undefined}>
              <svg viewBox="0 0 16 16" aria-hidden="true">
                <path d={p.icon} />
              </svg>
              {p.word}
              {badge[p.path] ? <span class={'badge ' + (p.path.slice(1) || 'parked')}>{badge[p.path]}</span> : null}
            </a>
          ))}
        </nav>
        <footer>
          <Theme />
          <Times />
          <span title="Your token and its role">
            {me.name} <small>{me.role}</small>
          </span>
          <button type="button" class="plain" onClick={signOut}>
            Sign out
          </button>
        </footer>
      </aside>
      <main id="main" tabIndex={-1}>
        <Reports />
        {path === '/start' || (path === '/' && none) ? (
          <Start query={query} me={me} />
        ) : path === '/' && undecided ? (
          <Loading />
        ) : (
          (page?.show({ me, rest, query, stats, findings }) ?? <NotFound />)
        )}
      </main>
      {help ? <ShortcutsDialog pages={seen} close={() => setHelp(false)} /> : null}
    </>
  )
}

function Root(): JSX.Element {
  const [me, setMe] = useState<Me>()
  const [door, setDoor] = useState(false)
  const [provider, setProvider] = useState<string>()
  const [error, setError] = useState<ApiError>()
  const enter = (who: Me) => {
    if (!adopt(who.identity)) return
    setMe(who)
    setDoor(false)
    outdate('change')
  }
  useEffect(() => {
    const out = (e: Event) => {
      setProvider((e as CustomEvent<string | null>).detail ?? undefined)
      setDoor(true)
    }
    addEventListener('signed-out', out)
    begin().then(who => who !== undefined && enter(who), setError)
    return () => removeEventListener('signed-out', out)
  }, [])
  return (
    <>
      {me === undefined ? null : <App me={me} />}
      {door ? <SignIn enter={enter} again={me !== undefined} provider={provider} error={error} /> : null}
      {me === undefined && !door ? <ErrorBox error={error} retry={() => location.reload()} /> : null}
      {me === undefined && !door ? <Reports /> : null}
    </>
  )
}

document.documentElement.dataset['theme'] = localStorage.getItem('theme') ?? 'auto'
// The text stays if a script is missing, such as when instances of two versions answer during an upgrade.
document.getElementById('loading')!.remove()
keepFocus()
keepFresh()
watchFailures()
checkDownloads()
render(<Root />, document.getElementById('root')!)
