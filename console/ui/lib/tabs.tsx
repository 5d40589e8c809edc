// The two tabs of a handler's or source's page. The tab is in the URL, so a link can lead to either.
import { type ComponentChildren, type JSX, useRef } from 'view'
import { capital } from './format'
import { currentPath, link, navigate } from './router'

const tabs = ['activity', 'settings'] as const
type Tab = (typeof tabs)[number]

// tabIn returns the tab that a URL selects. The parameter show names one of the settings.
const tabIn = (query: URLSearchParams): Tab =>
  query.get('tab') === 'settings' || query.has('show') ? 'settings' : 'activity'

// pathTo keeps the other parameters, such as the chart's range.
function pathTo(tab: Tab, query: URLSearchParams): string {
  const next = new URLSearchParams(query)
  next.delete('show')
  next.delete('tab')
  if (tab === 'settings') next.set('tab', tab)
  return currentPath() + (next.size > 0 ? '?' + next : '')
}

interface Props {
  query: URLSearchParams
  activity: ComponentChildren
  settings: ComponentChildren
}

export function Tabs({ query, activity, settings }: Props): JSX.Element {
  const selected = tabIn(query)
  // Once shown, the settings are only hidden. They may have an unsaved form, or a secret that is shown only once.
  const settingsSeen = useRef(false)
  if (selected === 'settings') settingsSeen.current = true

  function onKeyDown(e: KeyboardEvent): void {
    const other = selected === 'activity' ? 'settings' : 'activity'
    const byKey: Record<string, Tab> = { ArrowLeft: other, ArrowRight: other, Home: 'activity', End: 'settings' }
    const to = byKey[e.key]
    if (to === undefined || e.altKey || e.ctrlKey || e.metaKey) return

    e.preventDefault()
    navigate(pathTo(to, query), true)
    document.getElementById('tab-' + to)?.focus()
  }

  const content = { activity: selected === 'activity' && activity, settings: settingsSeen.current && settings }
  return (
    <>
      <div class="page-tabs" role="tablist" aria-label="Parts of the page" onKeyDown={onKeyDown}>
        {tabs.map(tab => (
          <a
            key={tab}
            role="tab"
            id={'tab-' + tab}
            href={link(pathTo(tab, query))}
            aria-controls={'panel-' + tab}
            aria-selected={tab === selected}
            tabIndex={tab === selected ? 0 : -1}
          >
            {capital(tab)}
          </a>
        ))}
      </div>
      {tabs.map(tab => (
        <div
          key={tab}
          class="panel"
          role="tabpanel"
          id={'panel-' + tab}
          aria-labelledby={'tab-' + tab}
          hidden={tab !== selected}
        >
          {content[tab]}
        </div>
      ))}
    </>
  )
}
