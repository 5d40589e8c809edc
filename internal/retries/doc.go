// Package retries decides what a handler gets next when some of its attempts fail. docs/ordering.md states the rules.
//
// The rules are functions without I/O, which TestFailingApps and TestDrawnApps run in simulated time:
//   - failure: what a failure says about the message and the handler
//   - lane, goals: which delivery of a lane is sent next, with pass_rejected
//   - handler: what the lanes of a handler share, such as its latest recovery
//   - early: which failed deliveries get an attempt before their retry is due
//   - limit, rise, round: how many requests may be in flight
//
// internal/delivery reads the facts and stores the decisions. Without a decision, it sends a lane's oldest delivery
// next, so whatever else changes a lane keeps its order.
package retries
