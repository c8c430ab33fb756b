package campaigns

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/serve"
)

func TestErrorInsideA200(t *testing.T) {
	answers := func(body string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) })
	}
	accepts := answers(`{"ok":true}`)
	mayRefuse := serve.WithRefusals(accepts, func(*http.Request) http.Handler { return answers(`{"ok":false}`) })
	test := func(service http.Handler, checksBody bool) *sim.Report {
		h := hopOfParcels(testprograms.EachParcel(func(j *testprograms.Job, p testprograms.Parcel) {
			resp, err := http.Post("http://api/labels", "application/json", strings.NewReader(fmt.Sprintf(`{"parcel":%q}`, p.ID)))
			if err != nil {
				j.Err = err
				return
			}
			defer resp.Body.Close()
			var result struct{ OK bool }
			if json.NewDecoder(resp.Body).Decode(&result) != nil || checksBody && !result.OK {
				j.Err = errors.New("refused")
			}
		}))
		h.Records, h.Servers["api:80"] = 6, service
		h.Without = slices.DeleteFunc(schedule.VerbNames(), func(verb string) bool { return verb == "error" })
		return campaignOf(t, h, sim.Campaign{Seed: 1, Part: sim.TableOnly})
	}
	const untried = "an error inside a 200 (state a refusal for api:80)"

	if r := test(accepts, false); r.Failure != nil || !strings.Contains(r.Bounds.NotTriedText(), untried) {
		t.Errorf("without a refusal: %v, not tried: %s", r.Failure, r.Bounds.NotTriedText())
	}
	f := test(mayRefuse, false).Failure
	if f == nil || f.Schedule.Faults[0].Action.Code != schedule.StatedRefusal || !strings.Contains(f.Story.Cause.Cure, "check the body") {
		t.Errorf("the wrong program: %v", f)
	}
	if r := test(mayRefuse, true); r.Conclusion.Status != sim.Held || strings.Contains(r.Bounds.NotTriedText(), untried) {
		t.Errorf("the correct program: %v, not tried: %s", r.Failure, r.Bounds.NotTriedText())
	}
}
