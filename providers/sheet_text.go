package providers

// SheetText returns the file of a built-in sheet.
func SheetText(provider string) ([]byte, error) {
	return sheets.ReadFile("sheets/" + provider + ".yaml")
}
