// Package editdistance measures how similar two short strings are, to find the name that a user has mistyped.
package editdistance

// Between returns the number of edits that turn a into b. An edit inserts, deletes or replaces one character, or swaps
// two adjacent characters. This is the optimal string alignment distance.
func Between(a, b string) int {
	from := []rune(a)
	to := []rune(b)
	// The last three rows of the distance matrix.
	beforeLast := make([]int, len(to)+1)
	last := make([]int, len(to)+1)
	row := make([]int, len(to)+1)
	for j := range last {
		last[j] = j
	}
	for i, r := range from {
		row[0] = i + 1
		for j, s := range to {
			replace := last[j]
			if r != s {
				replace++
			}
			row[j+1] = min(last[j+1]+1, row[j]+1, replace)
			if i > 0 && j > 0 && r == to[j-1] && from[i-1] == s {
				row[j+1] = min(row[j+1], beforeLast[j-1]+1)
			}
		}
		beforeLast, last, row = last, row, beforeLast
	}
	return last[len(to)]
}
