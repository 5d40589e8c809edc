// The view layer renders components and, after a change, updates only the DOM nodes that differ. It implements the
// part of Preact's interface that the pages use. Strings always become text nodes, so they can't inject markup.

type Key = string | number
type Props = Record<string, any>
type Component = (props: any) => ComponentChildren
export type ComponentChildren = VNode | string | number | boolean | null | undefined | ComponentChildren[]

// VNode is the value of a JSX expression. It is a class, so that data parsed from JSON can't be mistaken for an
// element.
class VNode {
  constructor(
    readonly type: string | Component,
    readonly props: Props,
    readonly key: Key | undefined
  ) {}
}
export const jsx = (type: string | Component, props: Props, key?: Key): VNode => new VNode(type, props, key)
export { jsx as jsxs }
export const Fragment = ({ children }: { children?: ComponentChildren }): VNode | null => children as VNode | null

// A Part is a mounted element, text or component.
class Part {
  dom: Element | Text | undefined // undefined for a component, whose nodes belong to its children
  kids = new Map<Key, Part>() // by key, or by position if there is no key
  handlers: Record<string, { call?: (e: Event) => void; since: number }> = {}
  cells: unknown[] = [] // the state of its hooks, in call order
  hooks: number | undefined // the number of hooks that it calls
  effects: Effect[] = []
  stale = true // needs rendering
  gone = false
  readonly depth: number
  constructor(
    public node: VNode,
    readonly up?: Part
  ) {
    this.depth = up === undefined ? 0 : up.depth + 1
  }

  // An update can run between two handlers of one event. Handlers that the update adds don't receive this event.
  handleEvent(e: Event): void {
    if (!heard.has(e)) heard.set(e, updates)
    const { call, since } = this.handlers[e.type]!
    if (since <= heard.get(e)!) call?.(e)
  }
}

type Host = Part & { dom: Element }
const host = (part: Part): Host => (part.up!.dom === undefined ? host(part.up!) : (part.up as Host)) // the enclosing element

function nodes(part: Part, all: Node[] = []): Node[] {
  for (const kid of part.kids.values()) kid.dom === undefined ? nodes(kid, all) : all.push(kid.dom)
  return all
}

// Rendering

const changed = new Set<Part>() // components to render again
const heard = new WeakMap<Event, number>() // the update count when each event arrived
let updates = 0

export function render(node: ComponentChildren, into: Element): void {
  const root = Object.assign(new Part(jsx('#root', {})), { dom: into })
  fill(root, node)
  place(root)
  settle()
}

// change schedules a component for rendering. All changes until the next microtask are rendered together.
function change(part: Part): void {
  part.stale = true
  if (changed.size === 0) queueMicrotask(update)
  changed.add(part)
}

function update(): void {
  run(later) // run the pending effects of the current DOM first
  const parts = [...changed].sort((a, b) => a.depth - b.depth) // parents first: they render or remove children
  changed.clear()
  updates++
  for (const part of parts) {
    if (part.gone) continue
    draw(part, part.node)
    place(host(part))
  }
  settle()
}

function draw(part: Part, node: VNode): void {
  if (node === part.node && !part.stale) return
  const before = node === part.node ? {} : part.node.props
  const { type, props } = (part.node = node)
  part.stale = false
  if (typeof type === 'function') drawComponent(part, type)
  else if (type !== '#text') drawElement(part, type, props, before)
  else if (part.dom === undefined) part.dom = document.createTextNode(props['text'])
  else if (props['text'] !== before['text']) (part.dom as Text).data = props['text']
}

function drawComponent(part: Part, component: Component): void {
  try {
    ;[current, turn] = [part, 0]
    const children = component(part.node.props)
    if ((part.hooks ??= turn) !== turn) throw new Error('A component has to call the same hooks each time')
    current = undefined
    fill(part, children)
    for (const e of part.effects) if (e.due) e.queue.add(part)
  } catch (e) {
    current = undefined
    reportError(e)
    fill(part, jsx('p', { class: 'trouble', role: 'alert', children: `This part of the page failed. ${String(e)}` }))
  }
}

function drawElement(part: Part, type: string, props: Props, before: Props): void {
  const space = type === 'svg' ? 'http://www.w3.org/2000/svg' : host(part).dom.namespaceURI
  const dom = (part.dom ??= document.createElementNS(space, type)) as HTMLInputElement
  for (const name in before) if (!(name in props)) setAttribute(part, dom, name, undefined, before[name])
  for (const name in props) if (props[name] !== before[name]) setAttribute(part, dom, name, props[name], before[name])
  fill(part, props['children'])
  place(part as Host)
  // Set value and checked last, because a select needs its options first. Set them on every render, because the user
  // changes them too.
  for (const name of typed.test(type) ? (['value', 'checked'] as const) : []) {
    if (props[name] != null && String(props[name]) !== String(dom[name])) dom[name] = props[name] as never
  }
  if (props['ref'] !== undefined) props['ref'].current = dom
}

const typed = /^(input|select|textarea)$/ // their value and checked are properties, not attributes

function setAttribute(part: Part, dom: HTMLElement, name: string, value: any, before: any): void {
  if (name === 'children' || name === 'ref' || ((name === 'value' || name === 'checked') && typed.test(dom.localName)))
    return
  if (name.startsWith('on')) {
    const event = name.slice(2).toLowerCase()
    part.handlers[event] = { call: value, since: before === undefined ? updates : part.handlers[event]!.since }
    dom.addEventListener(event, part) // adding the same listener again has no effect
  } else if (name === 'style') {
    for (const k in { ...before, ...value }) dom.style[k as 'color'] = value?.[k] ?? ''
  } else {
    // Most boolean attributes are present or absent. These take the strings "true" and "false".
    if (typeof value === 'boolean' && !/^aria-|^data-|^spellcheck$/.test(name)) value = value ? '' : undefined
    if (name === 'defaultValue') name = 'value'
    if (value == null) dom.removeAttribute(name)
    else dom.setAttribute(name, value)
  }
}

// visible escapes bidirectional overrides, so that one text can't be disguised as another.
const visible = (text: string): string =>
  text.replace(/[\u202a-\u202e\u2066-\u2069]/g, c => '\\u' + c.charCodeAt(0).toString(16))

// fill renders a part's children. A child reuses the previous part with the same key or, without a key, the same
// position. null and false occupy a position.
function fill(part: Part, children: ComponentChildren): void {
  const before = part.kids
  const now: Array<[Part, VNode]> = []
  part.kids = new Map()
  for (const [i, child] of (Array.isArray(children) ? children : [children]).entries()) {
    if (child == null || typeof child === 'boolean') continue
    const node = Array.isArray(child)
      ? jsx(Fragment, { children: child })
      : child instanceof VNode
        ? child
        : jsx('#text', { text: visible(String(child)) })
    const key = node.key === undefined || part.kids.has(String(node.key)) ? i : String(node.key)
    const was = before.get(key)
    const kid = was?.node.type === node.type ? was : new Part(node, part)
    if (kid === was) before.delete(key)
    part.kids.set(key, kid)
    now.push([kid, node])
  }
  for (const kid of before.values()) remove(kid)
  for (const [kid, node] of now) draw(kid, node)
}

function remove(part: Part, visible = true): void {
  part.gone = true
  part.effects.forEach(end)
  for (const kid of part.kids.values()) remove(kid, visible && part.dom === undefined)
  const ref = part.node.props['ref']
  if (ref !== undefined && ref.current === part.dom) ref.current = null
  if (visible) part.dom?.remove()
}

// place puts an element's nodes in order. A node would lose focus or selected text if it moved, so the other nodes
// move around it.
function place(part: Host): void {
  let at = part.dom.firstChild
  let held: Array<Node | null> | undefined // read at most once: reading may force a layout
  for (const node of nodes(part)) {
    if (node !== at && node.parentNode === part.dom) {
      held ??= [document.activeElement, getSelection()!.anchorNode, getSelection()!.focusNode]
      while (at !== node && held.some(n => node.contains(n))) {
        const next: ChildNode | null = at!.nextSibling
        part.dom.append(at!)
        at = next
      }
    }
    if (node === at) at = at.nextSibling
    else part.dom.insertBefore(node, at)
  }
}

// Hooks

let current: Part | undefined // the component that is being called
let turn = 0 // the number of hooks that it has called

function cell<T>(make: (part: Part) => T): T {
  if (current === undefined) throw new Error('Hooks can only be called while a component renders')
  if (turn === current.cells.length) current.cells.push(make(current))
  return current.cells[turn++] as T
}

const differ = (a: unknown[] | undefined, b: unknown[] | undefined): boolean =>
  a === undefined || b === undefined || a.some((x, i) => !Object.is(x, b[i]))

type Change<T> = (next: T | ((before: T) => T)) => void
export function useState<T>(): [T | undefined, Change<T | undefined>]
export function useState<T>(first: T | (() => T)): [T, Change<T>]
export function useState(first?: unknown): [unknown, Change<unknown>] {
  const state = cell(part => ({
    value: typeof first === 'function' ? first() : first,
    set(next: unknown) {
      const value = typeof next === 'function' ? next(state.value) : next
      if (Object.is(value, state.value)) return
      state.value = value
      change(part)
    }
  }))
  return [state.value, state.set]
}

export function useRef<T>(first: T): { current: T }
export function useRef<T>(first: null): { current: T | null }
export function useRef(first: unknown): { current: unknown } {
  return cell(() => ({ current: first }))
}

export function useMemo<T>(make: () => T, inputs: unknown[]): T {
  const memo = cell<{ value?: T; inputs?: unknown[] }>(() => ({}))
  if (differ(memo.inputs, inputs)) Object.assign(memo, { value: make(), inputs })
  return memo.value as T
}
export const useCallback = <T extends (...args: never[]) => unknown>(f: T, inputs: unknown[]): T =>
  useMemo(() => f, inputs)

interface Effect {
  queue: Set<Part>
  due: boolean
  inputs?: unknown[]
  start: () => unknown
  end?: unknown
}
const soon = new Set<Part>() // parts whose effects run before the browser paints
const later = new Set<Part>()
const effect =
  (queue: Set<Part>) =>
  (start: () => void | (() => void), inputs?: unknown[]): void => {
    const e = cell(part => {
      const e: Effect = { queue, due: false, start }
      part.effects.push(e)
      return e
    })
    if (differ(e.inputs, inputs)) Object.assign(e, { due: true, inputs, start })
  }
export const useLayoutEffect = effect(soon)
export const useEffect = effect(later)

function settle(): void {
  run(soon)
  if (later.size > 0) setTimeout(run, 0, later)
}

function run(queue: Set<Part>): void {
  const parts = [...queue]
  queue.clear()
  for (const part of parts) {
    const due = part.effects.filter(e => e.due && e.queue === queue && !part.gone)
    due.forEach(end)
    for (const e of due) [e.due, e.end] = [false, attempt(e.start)]
  }
}

function end(e: Effect): void {
  if (typeof e.end === 'function') attempt(e.end as () => unknown)
  e.end = undefined
}

function attempt(f: () => unknown): unknown {
  try {
    return f()
  } catch (e) {
    reportError(e)
  }
}

// The JSX types. Add a missing attribute or event here.

interface Events {
  Blur: FocusEvent
  Change: Event
  Click: MouseEvent
  Close: Event
  FocusIn: FocusEvent
  FocusOut: FocusEvent
  Input: Event
  KeyDown: KeyboardEvent
  PointerDown: PointerEvent
  PointerEnter: PointerEvent
  PointerLeave: PointerEvent
  PointerMove: PointerEvent
  PointerUp: PointerEvent
  Submit: SubmitEvent
  Toggle: Event
}
type Texts =
  | 'autocomplete'
  | 'class'
  | 'd'
  | 'dateTime'
  | 'defaultValue'
  | 'href'
  | 'id'
  | 'method'
  | 'name'
  | 'pattern'
  | 'placeholder'
  | 'preserveAspectRatio'
  | 'rel'
  | 'role'
  | 'scope'
  | 'target'
  | 'title'
  | 'type'
  | 'viewBox'
type Numbers = 'colSpan' | 'height' | 'maxLength' | 'step' | 'tabIndex' | 'width' | 'x' | 'y'
type Flags = 'autofocus' | 'checked' | 'disabled' | 'download' | 'hidden' | 'open' | 'required' | 'spellcheck'
type Attributes<E> = {
  [K in keyof Events as `on${K}`]?: ((e: Events[K] & { currentTarget: E }) => void) | undefined
} & { [K in Texts]?: string | undefined } & { [K in Numbers]?: number | undefined } & {
  [K in Flags]?: boolean | undefined
} & { [K in `aria-${string}` | `data-${string}`]?: string | number | boolean | undefined } & {
  value?: string | number | undefined
  style?: Partial<CSSStyleDeclaration>
  ref?: { current: E | null }
} & { key?: Key | undefined; children?: ComponentChildren }
type Elements = HTMLElementTagNameMap & Omit<SVGElementTagNameMap, keyof HTMLElementTagNameMap>

export declare namespace JSX {
  type Element = VNode
  interface ElementChildrenAttribute {
    children: unknown
  }
  interface IntrinsicAttributes {
    key?: Key | undefined
  }
  type IntrinsicElements = { [K in keyof Elements]: Attributes<Elements[K]> }
}
