// Package sheetsetup describes what a sheet says under the key setup. These facts matter when a source is entered, and
// never when a request is verified. The package providers reads them, and internal/feature/connect acts on them.
package sheetsetup

import (
	"slices"
	"strings"
)

// Facts are those of one source.
type Facts struct {
	URLAs       string   // how the app gives the provider its URL, such as "each order's notifyUrl"; "" if it doesn't
	OrDashboard bool     // the URL can also be entered at the provider
	KeepQuery   []string // the parameters that apps add to that URL, and whose names look like credentials
	// OrderNeeds is the name of the additional secret without which messages have no ordering key. It is "" if none is
	// needed, or if the source is known to have it.
	OrderNeeds string
	Config     []Choice
	// SignedConfig has the names of the configs that are part of the signed text. It follows from the key signed.
	SignedConfig []string
	// AlsoUnsigned is the sheet's key also_unsigned. It decides when unsigned requests make the source fail.
	AlsoUnsigned bool
}

// Choice is a config for which the provider has a fixed set of values.
type Choice struct {
	Name    string
	Among   []string
	All     string   // the word that stands for all of Among; "" if there is none
	InTests []string // further values, which only the provider's tools for testing send
	Given   []string // the source's own values
}

// MeansAll reports whether the source's only value is the word for all.
func (c Choice) MeansAll() bool {
	return c.All != "" && len(c.Given) == 1 && strings.EqualFold(c.Given[0], c.All)
}

// Unknown returns the number of the source's values that the provider never sends.
func (c Choice) Unknown() (n int) {
	for _, value := range c.Given {
		if !slices.Contains(c.Among, value) && !slices.Contains(c.InTests, value) {
			n++
		}
	}
	return n
}

// Allowed describes the values for people.
func (c Choice) Allowed() string {
	return strings.Join(c.Among, " or ") + `, or a list such as ["` + strings.Join(c.Among, `", "`) + `"]`
}
