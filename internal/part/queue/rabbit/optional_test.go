package rabbit

import "github.com/inboxd/inboxd/internal/core/optional"

// The relay finds this interface by type assertion. A test file has the check, so that programs that import the driver
// don't get the packages behind the other optional interfaces.
var _ optional.SharingReader = (*reader)(nil)
