package expression

import "sync"

// maxCompiled limits a cache, which searches and operators' tests also fill.
const maxCompiled = 1000

// cache compiles each text once. It is safe for concurrent use.
type cache[P any] struct {
	compile func(text string) (P, error)

	mu       sync.Mutex
	compiled map[string]func() (P, error) // keyed by the text; guarded by mu
}

func newCache[P any](compile func(text string) (P, error)) *cache[P] {
	return &cache[P]{compile: compile, compiled: make(map[string]func() (P, error))}
}

func (c *cache[P]) program(text string) (P, error) {
	c.mu.Lock()
	compile, ok := c.compiled[text]
	if !ok {
		if len(c.compiled) >= maxCompiled {
			clear(c.compiled)
		}
		compile = sync.OnceValues(func() (P, error) { return c.compile(text) })
		c.compiled[text] = compile
	}
	c.mu.Unlock()
	return compile()
}
