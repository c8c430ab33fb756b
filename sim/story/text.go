package story

// Text returns the story, its cause and its cure, in lines of at most so many columns. A nil story has none.
func (s *Story) Text(columns int) string {
	return ""
}
