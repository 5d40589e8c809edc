package providers

import "slices"

// A source's lookup keys and tenant key are read from the message as it is stored. So that the body is still scanned
// only once, a Verifier's scan also finds their values, and travels with the message.

// keptScan is the result of a Verifier's scan.
type keptScan struct {
	document []byte
	plan     *scanPlan
	values   []value
}

// wantStoredKeys adds the JSON places of a source's keys to the scan. It skips a key with a mistake.
func (v *Verifier) wantStoredKeys(keys ...string) {
	for _, key := range keys {
		t, _ := parseTemplate(key, lookupPlaces)
		for _, p := range t.places() {
			for p.of != nil {
				p = *p.of
			}
			if p.kind == inJSON {
				v.build.wanted.add(p.path)
				v.keepsScan = true
			}
		}
	}
}

// keepScan returns Item.Scan for the current body, or nil if there is no use for one. The items of a batch get
// none, because a scan can be much larger than its item.
func (v *Verifier) keepScan(c *requestState) func() any {
	if !v.keepsScan || c.isBatch || !c.scanned || !c.valid || c.isDecoded() {
		return nil
	}
	kept := &keptScan{document: c.document(), plan: &v.build.wanted, values: slices.Clone(c.values)}
	return func() any { return kept }
}

// adoptScan spares c its scan, if kept is one of the very same bytes and has all that is wanted.
func (c *requestState) adoptScan(wanted *scanPlan, kept func() any) {
	if kept == nil {
		return
	}
	k, ok := kept().(*keptScan)
	if !ok {
		return
	}
	if document := c.document(); len(document) != len(k.document) || &document[0] != &k.document[0] {
		return
	}
	if c.values == nil {
		c.values = make([]value, wanted.slots())
	}
	c.scanned = k.copyValues(&k.plan.root, &wanted.root, c.values)
	c.valid = c.scanned
}

// copyValues fills the slots of a node and its descendants, and reports whether the scan had them all.
func (k *keptScan) copyValues(from, to *planNode, values []value) bool {
	values[to.slot] = k.values[from.slot]
	for _, child := range to.children {
		if kept := from.child(child.step); kept == nil || !k.copyValues(kept, child.want, values) {
			return false
		}
	}
	return true
}
