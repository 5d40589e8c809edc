import { type JSX, render, useEffect, useRef, useState } from 'view'
import { type Refused, type Schemas, send } from './api'
import { Audit } from './audit'
import { bySubject } from './findings'
import { HandlerPage } from './handler'
import { NewHandler } from './handler-new'
import { Handlers } from './handlers'
import { Jobs, OneJob } from './jobs'
import { count, go, inUTC, type Loaded, link, Trouble, useGet, useKeys, usePlace } from './lib'
import { Message } from './message'
import { Messages } from './messages'
import { Overview } from './overview'
import { Parked } from './parked'
import { Quarantine } from './quarantine'
import { begin, Logo, type Me, SignIn } from './signin'
import { SourcePage } from './source'
import { Sources } from './sources'
import { Start } from './start'
import { System } from './system'
import { Tokens } from './tokens'

// The properties of every page. rest is the path below the page's own, such as a handler's name.
interface Shown {
  me: Me
  rest: string
  query: URLSearchParams
  stats: Loaded<Schemas['Stats']>
  findings: Loaded<Schemas['FindingList']>
}

interface Page {
  path: string
  word: string
  key: string // the shortcut, pressed after g
  icon: string
  role?: string // the lowest role that sees the page; read by default
  everything?: boolean // hidden from tokens that are limited to some sources or handlers
  show: (shown: Shown) => JSX.Element
}

const pages: Page[] = [
  {
    path: '/',
    word: 'Overview',
    key: 'o',
    icon: 'M2.5 9.5h3v4h-3zM6.5 5.5h3v8h-3zM10.5 2.5h3v11h-3z',
    show: shown => <Overview {...shown} />
  },
  {
    path: '/messages',
    word: 'Messages',
    key: 'm',
    icon: 'M2.5 3.5h11v9h-11zM2.5 4l5.5 4.5L13.5 4',
    show: ({ rest, query, me }) =>
      rest === '' ? <Messages query={query} me={me} /> : <Message key={rest} id={rest} query={query} me={me} />
  },
  {
    path: '/parked',
    word: 'Parked',
    key: 'p',
    icon: 'M5.2 1.5h5.6l3.7 3.7v5.6l-3.7 3.7H5.2l-3.7-3.7V5.2zM8 4.6v4.2M8 11.2v.1',
    show: ({ query, me }) => <Parked query={query} me={me} />
  },
  {
    path: '/handlers',
    word: 'Handlers',
    key: 'h',
    icon: 'M9 8H2.5M6.5 4.5L10 8l-3.5 3.5M13 2.5v11',
    show: ({ rest, query, me }) =>
      rest !== '' ? (
        <HandlerPage key={rest} name={rest} me={me} />
      ) : query.has('new') && me.may('admin') ? (
        <NewHandler source={query.get('source') ?? '*'} />
      ) : (
        <Handlers me={me} />
      )
  },
  {
    path: '/sources',
    word: 'Sources',
    key: 's',
    icon: 'M3 2.5v11M6 8h7.5M10 4.5L13.5 8L10 11.5',
    show: ({ rest, me }) => (rest === '' ? <Sources me={me} /> : <SourcePage key={rest} name={rest} me={me} />)
  },
  {
    path: '/quarantine',
    word: 'Quarantine',
    key: 'q',
    icon: 'M8 1.8l5.5 2v4c0 3.4-2.3 5.6-5.5 6.6c-3.2-1-5.5-3.2-5.5-6.6v-4z',
    show: ({ query, me }) => <Quarantine query={query} me={me} />
  },
  {
    path: '/jobs',
    word: 'Jobs',
    key: 'j',
    icon: 'M2.5 4.5h11M2.5 8h7M2.5 11.5h4',
    show: ({ rest, query, me }) =>
      rest === '' ? <Jobs query={query} me={me} /> : <OneJob key={rest} id={rest} me={me} />
  },
  {
    path: '/audit',
    word: 'Audit',
    key: 'a',
    role: 'admin',
    icon: 'M3.5 1.8h9v12.4h-9zM5.8 5h4.4M5.8 8h4.4M5.8 11h2.4',
    show: ({ query }) => <Audit query={query} />
  },
  {
    path: '/tokens',
    word: 'Tokens',
    key: 't',
    role: 'admin',
    everything: true,
    icon: 'M5.5 7.2a2.8 2.8 0 1 0 0 5.6a2.8 2.8 0 1 0 0-5.6M7.5 8l6-6M11 4.5l2 2',
    show: ({ me }) => <Tokens me={me} />
  },
  {
    path: '/system',
    word: 'System',
    key: 'y',
    everything: true,
    icon: 'M2.5 3.5h11v3.6h-11zM2.5 9h11v3.6h-11zM5 5.3v.1M5 10.8v.1',
    show: shown => <System {...shown} />
  }
]

const Nowhere = (): JSX.Element => (
  <>
    <header class="top">
      <h1>No such page</h1>
    </header>
    <p class="empty">This page doesn’t exist, or your role doesn’t allow it.</p>
  </>
)

function App({ me }: { me: Me }): JSX.Element {
  const { path, query } = usePlace()
  const stats = useGet('/stats', { query: { top: 8 } }, path === '/' ? 5000 : 10000)
  const findings = useGet('/findings', {}, path === '/' ? 5000 : 15000)
  const [help, explain] = useState(false)
  const [menu, unfold] = useState(false)
  const g = useRef(0)
  const seen = pages.filter(p => me.is(p.role ?? 'read') && (me.everything || p.everything !== true))
  useKeys({
    g: () => {
      g.current = Date.now()
    },
    '?': () => explain(true),
    ...Object.fromEntries(
      seen.map(p => [
        p.key,
        () => {
          if (Date.now() - g.current < 1500) go(p.path)
          g.current = 0
        }
      ])
    )
  })
  const page = seen.find(p => p.path === path || (p.path !== '/' && path.startsWith(p.path + '/')))
  const rest = page === undefined ? '' : decodeURIComponent(path.slice(page.path.length + 1))
  useEffect(() => unfold(false), [path])
  const parked = stats.data?.backlog.manual_required
  const waits = parked === undefined || parked.count === 0 ? '' : count(parked)
  const urgent = findings.current?.items.filter(f => f.severity !== 'note')
  const checked = findings.data !== undefined || findings.error !== undefined
  const attention =
    urgent === undefined ? (checked ? '?' : '') : urgent.length === 0 ? '' : count(bySubject(urgent).size)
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
        <button type="button" class="menu" aria-expanded={menu} onClick={() => unfold(!menu)}>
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
          <button
            type="button"
            class="plain"
            onClick={() => {
              void send('delete', '/session').then(() => location.reload())
            }}
          >
            Sign out
          </button>
        </footer>
      </aside>
      <main id="main" tabIndex={-1}>
        {stats.error?.problem.status === 0 ? (
          <p class="trouble away" role="alert">
            <b>inboxd doesn’t answer.</b> This page may be out of date. It retries automatically.
          </p>
        ) : null}
        {path === '/start' || (path === '/' && none) ? (
          <Start query={query} me={me} />
        ) : path === '/' && undecided ? (
          <p class="empty">Loading…</p>
        ) : (
          (page?.show({ me, rest, query, stats, findings }) ?? <Nowhere />)
        )}
      </main>
      {help ? <Keys pages={seen} close={() => explain(false)} /> : null}
    </>
  )
}

function Keys({ pages, close }: { pages: Page[]; close: () => void }): JSX.Element {
  const box = useRef<HTMLDialogElement>(null)
  useEffect(() => box.current?.showModal(), [])
  const keys = [
    ['/', 'search'],
    ['j k', 'next, previous'],
    ['Enter', 'open'],
    ['x', 'select'],
    ['l', 'live'],
    ['r', 'replay the message'],
    ['J K', 'older, newer message'],
    ...pages.map(p => ['g ' + p.key, p.word])
  ]
  return (
    <dialog ref={box} onClose={close} aria-label="Keys">
      <h2>Keys</h2>
      <dl class="keys">
        {keys.map(([k, word]) => (
          <div key={k}>
            <dt>
              {k!.split(' ').map(x => (
                <kbd key={x}>{x}</kbd>
              ))}
            </dt>
            <dd>{word}</dd>
          </div>
        ))}
      </dl>
      <form method="dialog">
        <footer>
          <button>Close</button>
        </footer>
      </form>
    </dialog>
  )
}

function Theme(): JSX.Element {
  const [theme, set] = useState(localStorage.getItem('theme') ?? 'auto')
  useEffect(() => {
    localStorage.setItem('theme', theme)
    document.documentElement.dataset['theme'] = theme
  }, [theme])
  return (
    <select aria-label="Colours" value={theme} onChange={e => set(e.currentTarget.value)}>
      <option value="auto">System colours</option>
      <option value="light">Light</option>
      <option value="dark">Dark</option>
    </select>
  )
}

function Times(): JSX.Element {
  return (
    <select
      aria-label="Times"
      value={inUTC ? 'UTC' : 'local'}
      onChange={e => {
        localStorage.setItem('times', e.currentTarget.value)
        location.reload()
      }}
    >
      <option value="local">Local time</option>
      <option>UTC</option>
    </select>
  )
}

function Root(): JSX.Element {
  const [me, set] = useState<Me>()
  const [door, open] = useState(false)
  const [provider, offer] = useState<string>()
  const [error, fail] = useState<Refused>()
  const enter = (who: Me) => {
    set(who)
    open(false)
    dispatchEvent(new Event('signed-in'))
  }
  useEffect(() => {
    const out = (e: Event) => {
      offer((e as CustomEvent<string | null>).detail ?? undefined)
      open(true)
    }
    addEventListener('signed-out', out)
    begin().then(who => who !== undefined && enter(who), fail)
    return () => removeEventListener('signed-out', out)
  }, [])
  return (
    <>
      {me === undefined ? null : <App me={me} />}
      {door ? <SignIn enter={enter} again={me !== undefined} provider={provider} error={error} /> : null}
      {me === undefined && !door ? <Trouble error={error} retry={() => location.reload()} /> : null}
    </>
  )
}

document.documentElement.dataset['theme'] = localStorage.getItem('theme') ?? 'auto'
render(<Root />, document.getElementById('root')!)
