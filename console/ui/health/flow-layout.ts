// Chooses the sources and handlers that the overview draws, their order, and the lines between them.
import type { Schemas } from '../api'
import { rank } from './health'

// A FlowNode is a source or a handler.
export interface FlowNode {
  path: string // of its page; also its key
  name: string
  health: Schemas['Health'] | undefined
  backlog: number
  rate: number // per minute
  peers: FlowNode[] // a source's handlers, or a handler's sources
}

// A Column has one row for each shown node, and one more for all the rest.
export interface Column<N> {
  shown: N[]
  rest: N[]
}

// A Line stands for the subscriptions between two rows.
export interface Line {
  from: number
  to: number
  source: FlowNode | undefined // undefined in the row of the rest
  handler: FlowNode | undefined
}

const healthy = rank({ state: 'healthy', findings: [] })

// Healthy and idle nodes have the same place, so that they don't move whenever their traffic pauses.
const urgency = (n: FlowNode) => Math.min(rank(n.health), healthy)

// column shows the nodes that need attention, then their peers, and then the busiest ones. It never
// leaves a rest of one node.
function column<N extends FlowNode>(all: N[], most: number, place: (n: N) => number): Column<N> {
  const worst = new Map(all.map(n => [n, n.peers.reduce((u, peer) => Math.min(u, urgency(peer)), urgency(n))]))
  const ranked = all.toSorted(
    (a, b) => urgency(a) - urgency(b) || worst.get(a)! - worst.get(b)! || b.backlog - a.backlog || b.rate - a.rate
  )
  const rest = ranked.length > most + 1 ? ranked.splice(most) : []
  const places = new Map(ranked.map(n => [n, place(n)]))
  const shown = ranked.sort(
    (a, b) => urgency(a) - urgency(b) || places.get(a)! - places.get(b)! || a.name.localeCompare(b.name)
  )
  return { shown, rest }
}

function rowsOf({ shown, rest }: Column<FlowNode>): Map<FlowNode, number> {
  return new Map([...shown, ...rest].map((n, i) => [n, Math.min(i, shown.length)]))
}

// near returns the average row of a node's peers in the other column. A node without peers comes last.
function near(other: Column<FlowNode>): (n: FlowNode) => number {
  const all = rowsOf(other)
  return ({ peers }) => {
    const rows = peers.flatMap(peer => all.get(peer) ?? [])
    return rows.length === 0 ? all.size : rows.reduce((a, b) => a + b) / rows.length
  }
}

// layout puts each node near its peers, so that few lines cross.
export function layout<N extends FlowNode>(sources: N[], handlers: N[], most: number) {
  const left = column(sources, most, near(column(handlers, most, () => 0)))
  const right = column(handlers, most, near(left))
  const handlerRows = rowsOf(right)
  const lines = new Map<string, Line>()
  for (const [source, from] of rowsOf(left))
    for (const to of new Set(source.peers.map(h => handlerRows.get(h))))
      if (to !== undefined) lines.set(`${from} ${to}`, { from, to, source: left.shown[from], handler: right.shown[to] })
  return { left, right, lines: [...lines.values()] }
}
