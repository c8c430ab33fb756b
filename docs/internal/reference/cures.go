package reference

func cures(s *source, p *page) {
	cause := s.in("sim/internal/cause")
	p.text("# Cures\n\nA failure prints the cure for [its cause](causes.md), adapted to the run. If a default of " +
		"[your client or framework](../guides/failures.md#the-cause) is to blame, it also prints the row for that. " +
		"A framework gets no cure of the client below it.")
	rows := [][]string{{"Client", "Cause", "Cure"}}
	for _, c := range elements(cause.declared("All")) {
		rows = append(rows, []string{"any", cause.text(elements(c)[0]), cause.text(elements(c)[1])})
	}
	for _, list := range []string{"clientCures", "frameworkCures"} {
		for _, c := range elements(cause.declared(list)) {
			fields := elements(c)
			rows = append(rows, []string{cause.text(fields[0]), cause.text(fields[1]), cause.text(fields[len(fields)-1])})
		}
	}
	p.table(rows)
}
