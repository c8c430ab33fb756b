//go:build !record

package props

import "github.com/hopcheck/hopcheck/model"

// Only a build with the tag "record" has more here: see testdata/recorded/README.md.

func recordLesson(Delivery, *model.History, []*model.History, *Reference) {}
func recordRun(*model.History)                                            {}
