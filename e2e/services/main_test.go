//go:build services

package services_test

import (
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestMain(m *testing.M) { rig.Main(m) }
